/** What the fuzzer does differently for a user's state machine. */
import type { RecordedHistory } from "../../check/recorded-history.ts";
import type { GroupSpec } from "../../cluster/group/spec.ts";
import { mistakeIn } from "../../cluster/machines/user/history.ts";
import { replicated } from "../../cluster/machines/user/replicated.ts";
import { machineIn } from "../../cluster/machines/user/workload.ts";
import type { Finding, Subject } from "./run-case.ts";

export const stateMachineOf = ({ workload }: Subject): GroupSpec["machine"] | undefined => {
  const machine = machineIn(workload);
  return machine && replicated(machine);
};

/** Leaves out the rare states of the key-value store and the service, which a machine's runs do not use. */
export const statesFor = ({ workload }: Subject, states: readonly string[]): readonly string[] =>
  machineIn(workload) === undefined
    ? states
    : states.filter((state) => !/^(etcd|service|table of|read of an absent)/.test(state));

/** A mistake of the machine makes other checks fail too, and must not be taken for one of the protocol. */
export const withMistakeFirst = (
  { workload }: Subject,
  history: RecordedHistory,
  findings: readonly Finding[],
  seed: number,
): readonly Finding[] => {
  const machine = machineIn(workload);
  if (machine === undefined || findings.length === 0) return findings;
  const detail =
    findings.find(({ kind }) => kind === "machine")?.detail ?? mistakeIn(machine, history.operations, seed);
  return detail === null ? findings : [{ kind: "machine", detail }];
};
