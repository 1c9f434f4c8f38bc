/** The rules that warn where the model of packet loss is known to be optimistic; see docs/inputs.md#packet-loss. */
import type { LossyUsage } from "../../cluster/measure/usage.ts";
import { sum } from "./interval.ts";
import { wholePercent } from "./percent.ts";
import type { Rule } from "./warning-rules.ts";

interface Observed {
  readonly measuredMs?: number | undefined;
  readonly lossy?: readonly LossyUsage[] | undefined;
}

const mostlyIdle = 0.5;

export const packetLossRules = {
  congestion: {
    detail: ({ lossy = [], measuredMs = 0 }) => {
      const times = lossy.reduce((most, { needed }) => Math.max(most, needed), 0) / (1000 * measuredMs);
      return measuredMs === 0 || times <= 1
        ? null
        : `a connection carried ${times.toFixed(1)} times what TCP with CUBIC can at this packet loss: the model has no congestion control, so real latency is higher and throughput lower; use smaller values, less load or less loss (rule: more than 1.22 ÷ √packetLoss full packets per round trip)`;
    },
    advice: "TCP carries less at this packetLoss; expect more latency",
    caveat: "links carried more than TCP can at this packet loss",
  },
  idle: {
    detail: ({ lossy = [], measuredMs = 0 }) => {
      const all = sum(lossy.map(({ packets }) => packets));
      if (all === 0 || measuredMs === 0) return null;
      // A connection counts by its packets, so that those with only heartbeats do not outweigh the ones that requests use.
      const idle = 1 - sum(lossy.map(({ packets, inFlight }) => packets * inFlight)) / (all * 1000 * measuredMs);
      return idle <= mostlyIdle
        ? null
        : `the connections had no packet in flight for ${wholePercent(idle)} of the time, so the latencies are lower bounds: the model resends a lost packet after 9/8 of a round trip, but Linux needs a later packet to notice the loss, or else up to two round trips and 200 ms (rule: more than ${wholePercent(mostlyIdle)}, weighted by packets)`;
    },
    advice: "idle TCP notices packetLoss later; expect longer tails",
    caveat: "idle connections notice a lost packet later than modelled",
  },
} satisfies Record<string, Rule<Observed>>;
