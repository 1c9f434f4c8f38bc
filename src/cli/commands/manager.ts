/** `paxbench manager`: runs one node of the manager of a cluster with partitions, as a process. */
import { UsageError } from "../../sdk/core/errors.ts";
import { Command } from "../command.ts";
import { discoveryFlags, nodeFlags } from "../run-flags.ts";
import { summaries } from "../summaries.ts";

export default class Manager extends Command {
  static override summary = summaries.manager;
  static override examples = ["paxbench manager --cluster cluster.yaml --id 0"];
  static override flags = { ...nodeFlags("manager"), ...discoveryFlags };

  async run(): Promise<void> {
    const { flags } = await this.parse(Manager);
    const { readCluster, memberOf } = await import("../../bench/plan/cluster/cluster-file.ts");
    const config = await readCluster(flags.cluster, flags.discovery !== undefined);
    const { servingReplicas } = await import("../serving.ts");
    if (config.partitioning === undefined)
      throw new UsageError(`${flags.cluster} has no manager; the file needs the fields "partitions" and "manager"`);
    const first = config.replicas.length - config.partitioning.managers;
    const id = first + memberOf(flags.id, config.replicas.slice(first));
    await servingReplicas(config, id, flags);
  }
}
