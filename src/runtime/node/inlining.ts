import { setFlagsFromString } from "node:v8";

/** Bytes of bytecode that V8 puts together in place of calls, at most. */
const usual = 920;
const larger = 3000;

/**
 * While replicas and clients are at work in this process, V8 may put more functions in the place of their calls, in all
 * its threads: on its way a message passes dozens of small ones, and V8's own bound ends in the middle of it. 1.05-1.17
 * times the ops/s over shared memory, 1.1 times over TCP. Not before code is
 * loaded, nor at the end: Node's compile cache is good for the options alone with which it was filled.
 */
export const inlineMore = (atWork: boolean): void =>
  setFlagsFromString(`--max-inlined-bytecode-size-cumulative=${atWork ? larger : usual}`);
