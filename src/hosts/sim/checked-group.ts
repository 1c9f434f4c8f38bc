/** The groups of a host that runs all replicas in its own thread, and so can show the checkers every step. */
import { Tenures } from "../../check/tenures.ts";
import { Learner } from "../../cluster/client/learner.ts";
import type { TargetGroup } from "../../cluster/client/load-host.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import type { ReplicaSet } from "../../sdk/core/ids.ts";
import { GroupChecks, type CheckSettings } from "../../cluster/group/checks.ts";
import type { Layout } from "../../cluster/group/layout.ts";
import type { GroupId, GroupSpec } from "../../cluster/group/spec.ts";
import { createKvMachine } from "../../cluster/machines/kv/machine.ts";

export interface CheckedGroup {
  readonly id: GroupId;
  readonly spec: GroupSpec;
  readonly witnesses: ReplicaSet;
  readonly registers: boolean;
  readonly checks: GroupChecks;
}

/** Says what the groups of a cluster run. */
export interface Programs extends Pick<GroupSpec, "protocol" | "options"> {
  /** Creates the state of a group, or of a range. The default is the key-value store. */
  readonly stateMachine?: GroupSpec["machine"] | undefined;
  /** By default the manager runs the same protocol as the partitions. */
  readonly manager?: Pick<GroupSpec, "protocol" | "options"> | undefined;
}

export class CheckedGroups {
  readonly all: readonly CheckedGroup[];
  readonly #tenures = new Tenures();

  constructor(
    layout: Layout,
    programs: Programs,
    settings: Pick<CheckSettings, "restarts" | "readBy" | "allowsDrops">,
  ) {
    const { stateMachine = createKvMachine, manager = programs } = programs;
    this.all = layout.groups.map((placement, id) => {
      const { protocol, options } = id === layout.manager ? manager : programs;
      const spec = { ...placement, protocol, options, machine: id === layout.manager ? createKvMachine : stateMachine };
      const replicas = spec.nodes.length;
      const capabilities = capabilitiesOf(protocol);
      const witnesses = capabilities.witnesses(replicas, options);
      const partition = placement.ranges && { group: id, tenures: this.#tenures };
      const checks = new GroupChecks({
        ...settings,
        replicas,
        witnesses,
        partition,
        byzantine: capabilities.byzantine,
      });
      return { id, spec, witnesses, registers: capabilities.registers, checks };
    });
  }

  /** Records that the range has acknowledged the client's first `requests` requests. */
  acknowledged(range: number, client: number, requests: number): void {
    if (this.all.length === 1) this.all[0]!.checks.ledgers.own.acknowledged(client, requests);
    else this.#tenures.acknowledged(range).set(client, requests);
  }
}

/** Returns the group as its clients see it. */
export const targetOf = ({ spec, witnesses, registers, checks }: CheckedGroup): TargetGroup => ({
  ...spec,
  witnesses,
  registers,
  commutative: capabilitiesOf(spec.protocol).commutative,
  reads: checks.reads,
  learner: learnerOf({ spec }),
});

export const learnerOf = ({ spec }: Pick<CheckedGroup, "spec">): Learner | null =>
  Learner.of(spec.protocol, spec.nodes.length, spec.options);
