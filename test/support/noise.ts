/** This child process takes a core for half of the time, in seeded bursts. It ends with its parent. */
import { setTimeout as sleep } from "node:timers/promises";
import { createRandom } from "../../src/sdk/core/random.ts";

const random = createRandom(Number(process.argv[2]), "noise");

/** Returns 30 ms to 3 s, so that some bursts hit one turn and others many rounds. */
const drawLength = (): number => 30 * 100 ** random.unit();

while (process.connected) {
  const end = performance.now() + drawLength();
  while (performance.now() < end);
  await sleep(drawLength());
}
