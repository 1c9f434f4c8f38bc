/** Decides whether the runs of a plan can take turns. */
import { sliceLength } from "../../../hosts/runtime/coordinator/time-slices.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { millisecond } from "../../../sdk/core/ids.ts";
import type { Conflict } from "./conflicts.ts";
import type { Plan } from "../planned.ts";
import { isProtocol } from "../draft/system-under-test.ts";

/** With longer round trips, much of the traffic would be under way whenever a turn ends. */
const maxRoundTripMs = sliceLength / millisecond / 10;

type Known = Pick<Plan, "typed" | "transport" | "cluster" | "protocols" | "topology" | "repeats">;

/** Returns a conflict if `--paired` makes no sense for the plan. */
export const pairingConflict = (plan: Known): Conflict => {
  const [key, reason] = reasonOf(plan) ?? [];
  return key === undefined ? undefined : new UsageError(`--paired: ${reason}`).about("paired", key);
};

const reasonOf = ({
  typed,
  transport,
  cluster,
  protocols,
  topology,
  repeats,
}: Known): [key: string, reason: string] | null => {
  const system = protocols.find((subject) => !isProtocol(subject));
  const roundTripMs = Math.max(0, ...(topology?.rttMs.flat() ?? []));
  if (typed.scenario !== undefined)
    return ["scenario", "the steps of a scenario happen in real time; allowed without --scenario"];
  if (transport === "sim")
    return [
      "transport",
      "the machine's speed does not affect a simulation (--transport sim); allowed with --transport inproc or tcp",
    ];
  if (cluster !== null)
    return ["cluster", "a running cluster cannot be frozen between turns; allowed without --cluster"];
  if (system !== undefined)
    return ["protocol", `${system.name} cannot be frozen between turns; allowed with protocols of paxbench`];
  if (roundTripMs > maxRoundTripMs)
    return [
      "topology",
      `round trips of up to ${roundTripMs} ms decide this result, not the machine's speed; allowed up to ${maxRoundTripMs} ms, with another --topology`,
    ];
  if (typed.cpuProf !== undefined)
    return ["cpu-prof", "a profile would include the wait for each turn; allowed without --cpu-prof"];
  if (repeats === 1)
    return ["repeat", "one start does not show how much starts differ; allowed with --repeat 2 or more"];
  return null;
};
