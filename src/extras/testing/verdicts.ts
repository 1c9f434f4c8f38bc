/** Derives the verdicts of `paxbench test` from the results of the turns in their fixed order, whichever thread has run them. */
import { Unsafe, type Listener } from "./case.ts";
import type { Turn } from "./order.ts";

export interface TurnResult {
  /** This is null if the turn has passed. */
  readonly failure: string | null;
  /** If this is true, no later turn counts. */
  readonly endsTest: boolean;
  readonly remarks: readonly string[];
  readonly hasInstalled: boolean;
}

/** Runs one turn at a time in this thread, and collects what its case tells the listener. */
export class TurnRunner implements Listener {
  #remarks: string[] = [];
  #hasInstalled = false;
  readonly onRun: () => void;
  readonly onShrink: () => void;
  readonly onRemark = (remark: string): void => void this.#remarks.push(remark);
  readonly onInstall = (): void => void (this.#hasInstalled = true);

  constructor(onRun = (): void => {}, onShrink = (): void => {}) {
    this.onRun = onRun;
    this.onShrink = onShrink;
  }

  async run({ of, first, last }: Turn): Promise<TurnResult> {
    [this.#remarks, this.#hasInstalled] = [[], false];
    const verdict = await of.run(first, last).then(
      () => ({ failure: null, endsTest: false }),
      (error: unknown) => ({
        failure: error instanceof Error ? error.message : String(error),
        endsTest: error instanceof Unsafe,
      }),
    );
    return { ...verdict, remarks: this.#remarks, hasInstalled: this.#hasInstalled };
  }
}

export interface Verdict {
  readonly name: string;
  readonly failure: string | null;
  readonly remarks: readonly string[];
}

const noInstall =
  "although snapshots is set, no case made a replica install the snapshot of another, so that code was not tested; list a small value in `tries` of the option that says when to take a snapshot";

/**
 * Yields the verdict of each case after its last turn, or after the first that fails. It asks for no result that cannot count. With
 * `awaitsInstall`, the last case gets a remark if all have passed without the installation of a snapshot.
 */
export async function* verdictsOf(
  turns: readonly Turn[],
  resultOf: (turn: Turn) => Promise<TurnResult>,
  awaitsInstall: boolean,
): AsyncGenerator<Verdict> {
  const lastTurns = new Map(turns.map((turn) => [turn.of, turn]));
  const open = new Map(lastTurns.keys().map((of) => [of, new Set<string>()]));
  let lacksInstall = awaitsInstall;
  for (const turn of turns) {
    const remarks = open.get(turn.of);
    if (remarks === undefined) continue;
    const { failure, endsTest, remarks: more, hasInstalled } = await resultOf(turn);
    for (const remark of more) remarks.add(remark);
    lacksInstall &&= failure === null && !hasInstalled;
    if (lacksInstall && turn === turns.at(-1)) remarks.add(noInstall);
    if (failure === null && turn !== lastTurns.get(turn.of)) continue;
    open.delete(turn.of);
    yield { name: turn.of.name, failure, remarks: [...remarks] };
    if (endsTest) return;
  }
}
