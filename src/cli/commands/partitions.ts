/** `paxbench partitions`: shows the ranges of a running cluster, or moves one. */
import * as Flags from "@oclif/core/flags";
import { UsageError } from "../../sdk/core/errors.ts";
import type { PartitionsView } from "../../extras/serve/running-partitions.ts";
import { argument, argumentsIn, Command } from "../command.ts";
import { ProgressLine } from "../progress.ts";
import { discoveryFlag, quietFlags } from "../run-flags.ts";
import { summaries } from "../summaries.ts";

export default class Partitions extends Command {
  static override summary = summaries.partitions;
  static override examples = [
    "paxbench partitions --cluster cluster.yaml list",
    "paxbench partitions --cluster cluster.yaml move 2 0",
  ];
  static override enableJsonFlag = true;
  static override strict = false;
  static override args = {
    action: argument({
      description: '"list" (the default), or "move RANGE PARTITION" with the numbers that "list" shows',
    }),
  };
  static override flags = {
    cluster: Flags.string({ required: true, helpValue: "FILE", description: "cluster file that the nodes use" }),
    ...discoveryFlag,
    ...quietFlags,
  };

  async run(): Promise<PartitionsView> {
    const { raw, flags } = await this.parse(Partitions);
    const config = await (
      await import("../../bench/plan/cluster/discovery.ts")
    ).locatedCluster(flags.cluster, flags.discovery);
    if (config.partitioning === undefined)
      throw new UsageError(`${flags.cluster} has no partitions; the file needs the fields "partitions" and "manager"`);
    const words = argumentsIn(raw);
    const typed = `partitions ${words.join(" ")}`;
    const move = await (await import("../../extras/serve/plan/wanted-move.ts")).wantedMoveOf(words, config);
    const running = new (await import("../../extras/serve/running-partitions.ts")).RunningPartitions(config);
    const progress = new ProgressLine(flags);
    try {
      let view = await running.look();
      if (move !== null) {
        for (const partition of [view.ranges[move.range]!.partition, move.to])
          if (!running.reachesQuorum(partition, move.quorums))
            throw new UsageError(
              `${typed}: no quorum of partition ${partition} is reachable; start its replicas first`,
            );
        const timer = setInterval(() => progress.show(`moving range ${move.range} to partition ${move.to}`), 200);
        await running.move(move.range, move.to).finally(() => clearInterval(timer));
        view = await running.look();
      }
      progress.clear();
      this.log(await textOf(view));
      return view;
    } finally {
      progress.clear();
      running.close();
    }
  }
}

const textOf = async ({ ranges, nodes }: PartitionsView): Promise<string> => {
  const { table } = await import("../../report/terminal/table.ts");
  const ofRanges = ranges.map(({ range, from, partition, movingTo }) => [
    String(range),
    JSON.stringify(from),
    movingTo === null ? String(partition) : `${partition}, moving to ${movingTo}`,
  ]);
  const ofNodes = nodes.map(({ node, address, registered, reached }) => [
    node,
    address,
    `${registered ? "registered" : "not registered"}${reached ? "" : ", not reached"}`,
  ]);
  return `${table(["range", "first key", "partition"], ofRanges)}\n\n${table(["node", "address", "state"], ofNodes)}`;
};
