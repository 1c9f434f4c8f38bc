/** `paxbench members`: shows or changes the members of a running cluster, or of one of its groups. */
import * as Flags from "@oclif/core/flags";
import { UsageError } from "../../sdk/core/errors.ts";
import { replicaSetOf } from "../../sdk/core/ids.ts";
import type { RunningReplica } from "../../hosts/runtime/processes/running-members.ts";
import { argument, argumentsIn, Command } from "../command.ts";
import { ProgressLine } from "../progress.ts";
import { discoveryFlag, quietFlags } from "../run-flags.ts";
import { summaries } from "../summaries.ts";

export default class Members extends Command {
  static override summary = summaries.members;
  static override examples = [
    "paxbench members --cluster cluster.yaml list",
    "paxbench members --cluster cluster.yaml replace 2 3",
    "paxbench members --cluster partitioned.yaml --partition 1 replace 2 3",
  ];
  static override enableJsonFlag = true;
  static override strict = false;
  static override args = {
    change: argument({
      description:
        '"list" (the default), "add ID", "remove ID", "replace OLD NEW", or the IDs of all members after the change, such as 0,1,3',
    }),
  };
  static override flags = {
    cluster: Flags.string({ required: true, helpValue: "FILE", description: "cluster file that the nodes use" }),
    partition: Flags.string({ helpValue: "P", description: "show or change the members of this partition, from 0" }),
    manager: Flags.boolean({ description: "show or change the members of the manager" }),
    force: Flags.boolean({
      description: "request the change even if no quorum is reachable, and wait for the missing replicas",
    }),
    ...discoveryFlag,
    ...quietFlags,
  };

  async run(): Promise<{ readonly replicas: readonly RunningReplica[] }> {
    const { raw, flags } = await this.parse(Members);
    const words = argumentsIn(raw);
    const { wantedGroupOf, wantedMembersOf } = await import("../../bench/plan/cluster/wanted-members.ts");
    const { readCluster } = await import("../../bench/plan/cluster/cluster-file.ts");
    const config = await readCluster(flags.cluster, flags.discovery !== undefined);
    const group = wantedGroupOf(flags, config);
    const change = await wantedMembersOf(words, config, group);
    const { RunningMembers } = await import("../../hosts/runtime/processes/running-members.ts");
    const { directoryOf } = await import("../../bench/plan/cluster/discovery.ts");
    const directory = await directoryOf(flags, config);
    const running = new RunningMembers(directory?.config ?? config, group);
    try {
      let replicas = await running.look();
      if (change !== null) {
        const wanted = change(replicas.filter(({ member }) => member).map(({ replica }) => replica));
        const typed = `members ${words.join(" ")}`;
        if (!flags.force) refuseAbsent(typed, wanted, replicas);
        const missing = await running.missingQuorum(replicaSetOf(wanted));
        if (missing !== null && !flags.force)
          throw new UsageError(`${typed}: ${missing}; bring the missing replicas back, or use --force`);
        if (missing !== null) this.logToStderr(`paxbench: ${typed}: forced, although ${missing}`);
        const isListed = await directory?.list([[group, wanted]]);
        if (isListed === false && !flags.force)
          throw new UsageError(`${typed}: ${directory!.prefix}lock is held in etcd; try again later, or use --force`);
        await waiting(running.change(replicaSetOf(wanted)), wanted.join(","), new ProgressLine(flags));
        replicas = await running.look();
      }
      const { table } = await import("../../report/terminal/table.ts");
      this.log(table(["replica", "state", "address"], replicas.map(rowOf)));
      return { replicas };
    } finally {
      running.close();
      await directory?.close();
    }
  }
}

const rowOf = ({ replica, address, member, missed }: RunningReplica): string[] => [
  String(replica),
  `${member ? "member" : "stands by"}${missed === null ? "" : `, not reached: ${missed}`}`,
  address,
];

/** Throws a `UsageError` if a new member is unreachable. It must receive the state first, so the cluster would wait. */
const refuseAbsent = (typed: string, wanted: readonly number[], replicas: readonly RunningReplica[]): void => {
  const absent = replicas.find(({ replica, member, missed }) => wanted.includes(replica) && !member && missed !== null);
  if (absent === undefined) return;
  const { replica, address, missed } = absent;
  throw new UsageError(
    `${typed}: replica ${replica} at ${address} is not reachable: ${missed}; start it before you add it`,
  );
};

/** Shows progress, because transferring a large state to a new member takes time. */
const waiting = async (change: Promise<void>, typed: string, line: ProgressLine): Promise<void> => {
  const timer = setInterval(() => line.show(`waiting for the members to become ${typed}`), 200);
  try {
    await change;
  } finally {
    clearInterval(timer);
    line.clear();
  }
};
