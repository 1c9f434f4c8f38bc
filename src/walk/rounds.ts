/** What walks share that go by rounds: in each, all that is under way to some replicas arrives. */
import type { ReplicaId } from "../core/ids.ts";
import type { Random } from "../core/random.ts";
import type { Step } from "./step.ts";
import type { Flight, Walk } from "./walk.ts";

export const shuffled = <T>(items: readonly T[], random: Random): T[] => {
  const order = [...items];
  for (let i = order.length - 1; i > 0; i--) {
    const j = random.below(i + 1);
    [order[i], order[j]] = [order[j]!, order[i]!];
  }
  return order;
};

/** The first byte of a message: its tag. */
export const typeOf = ({ frame }: Flight): number => frame.bytes[frame.start]!;

/** To one of the `receivers` after the other, each in the order of `arriving`. */
export function* deliver(
  { flights }: Walk,
  arriving: readonly Flight[],
  receivers: readonly ReplicaId[],
): Generator<Step> {
  const turn = ({ to }: Flight): number => receivers.indexOf(to);
  for (const flight of arriving.toSorted((a, b) => turn(a) - turn(b))) {
    const at = flights.indexOf(flight);
    if (at < 0) continue; // its link broke, or its receiver
    const { from, to } = flight;
    let place = 0;
    for (let i = 0; i < at; i++) if (flights[i]!.from === from && flights[i]!.to === to) place++;
    yield { type: "message", from, to, place };
  }
}
