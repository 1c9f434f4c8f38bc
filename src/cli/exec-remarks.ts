/** Says what a run of `exec:` nodes has left unproven although it has not failed. `test` and `fuzz` make no other remark on a run. */
import { second } from "../sdk/core/ids.ts";
import type { Fault } from "../cluster/faults/scenario.ts";
import type { FaultyRun } from "../hosts/exec/faults.ts";
import { nodeName } from "../hosts/exec/node.ts";
import type { NodesProgress } from "../hosts/exec/outcome.ts";
import { enoughOperations } from "../hosts/exec/progress-watch.ts";

export interface Evidence {
  readonly run: FaultyRun;
  /** This is the first fault as it was injected, with nodes in place of roles. */
  readonly fault: Fault | undefined;
  readonly service: NodesProgress;
  /** This is `NodesProgress.onlyOneServes` of a run without faults. */
  readonly followersRefuse: boolean;
}

export const weakEvidenceOf = (evidence: Evidence): string[] => {
  const { run, service, followersRefuse } = evidence;
  if (!service.haveRecovered) return ["the others did not serve after a node had crashed"];
  const remarks: string[] = [];
  if (!service.hadData) remarks.push("no write had succeeded, so the nodes had nothing to lose");
  if (service.servedTooLittle !== null) {
    const when = run.steps.length === 0 ? "" : ` ${service.servedTooLittle} the faults`;
    remarks.push(`the wait for ${enoughOperations} operations${when} timed out, so a bug could go unseen`);
  }
  // Where followers refuse anyway, a restarted one that does so until the time limit has behaved like any other.
  if (service.unproven.length > 0 && !followersRefuse)
    remarks.push(
      `${service.unproven.map(nodeName).join(", ")} served no reads, or too few, after a restart, so lost data could go unseen`,
    );
  const majority = majorityOf(evidence);
  if (majority?.hasServed === false)
    remarks.push(
      `${majority.name} served no write during the ${(run.healedAt - run.steps[0]!.at) / second} s of the fault`,
    );
  return remarks;
};

/** Unlike a remark, a note is good news. */
export const noteOf = (evidence: Evidence): string | undefined => {
  const majority = majorityOf(evidence);
  return majority?.hasServed === true ? `${majority.name} served during the fault` : undefined;
};

/** Describes the nodes that the fault has spared. The leader is a guess, so the name lists them. */
const majorityOf = ({ run, fault, service }: Evidence): { name: string; hasServed: boolean } | null => {
  if (run.expectsMajority !== true || fault === undefined || !service.haveRecovered) return null;
  const hit: readonly unknown[] =
    fault.type === "partition" ? fault.groups[0]! : "replica" in fault ? [fault.replica] : [];
  if (hit.includes("all")) return null;
  const others = Array.from({ length: run.replicas }, (_, node) => node).filter((node) => !hit.includes(node));
  return {
    name: `the majority (${others.map(nodeName).join(", ")})`,
    hasServed: run.losesNodes || others.some((node) => service.writersInFault.includes(node)),
  };
};
