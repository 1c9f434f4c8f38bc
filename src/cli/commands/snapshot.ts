/** `paxbench snapshot`: saves the store of a running cluster into a file, or restores such a file into an empty one. */
import * as Flags from "@oclif/core/flags";
import { UsageError } from "../../sdk/core/errors.ts";
import { argument, Command } from "../command.ts";
import { bar, ProgressLine } from "../progress.ts";
import { discoveryFlag, quietFlags } from "../run-flags.ts";
import { summaries } from "../summaries.ts";

export const snapshotActions = ["save", "restore"];

export default class Snapshot extends Command {
  static override summary = summaries.snapshot;
  static override description = "For paxbench serve, the cluster file is the cluster.yaml in its data folder.";
  static override examples = [
    "paxbench snapshot save store.snapshot --cluster cluster.yaml",
    "paxbench snapshot save store.snapshot --cluster cluster.yaml --id 0",
    "paxbench snapshot restore store.snapshot --cluster cluster.yaml",
  ];
  static override needs = "save or restore, and a file";
  static override args = {
    action: argument({
      required: true,
      options: snapshotActions,
      description: "save the store into a new file, or restore a file into a cluster whose store is empty",
    }),
    file: argument({ required: true, description: "snapshot file" }),
  };
  static override flags = {
    cluster: Flags.string({ required: true, helpValue: "FILE", description: "cluster file that the nodes use" }),
    id: Flags.string({
      helpValue: "N",
      description: "save what this replica has executed, without a quorum; later writes may be missing",
    }),
    ...discoveryFlag,
    ...quietFlags,
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Snapshot);
    const { action, file } = args;
    if (action === "restore" && flags.id !== undefined)
      throw new UsageError(`--id ${flags.id}: a restore goes to all replicas; allowed with snapshot save`);
    const config = await (
      await import("../../bench/plan/cluster/discovery.ts")
    ).locatedCluster(flags.cluster, flags.discovery);
    const { memberOf } = await import("../../bench/plan/cluster/cluster-file.ts");
    const only = flags.id === undefined ? null : memberOf(flags.id, config.replicas);
    const { restoreFile, saveFile } = await import("../../extras/serve/backup/commands.ts");
    const { size } = await import("../../report/text.ts");
    const line = new ProgressLine(flags);
    const doing = action === "save" ? "saving" : "restoring";
    let done = 0;
    const progress = (share: number): void => void (done = share);
    const timer = setInterval(() => line.show(`${doing} ${bar(done)}${line.left(done)}`), 50);
    let outcome;
    try {
      if (action === "restore") outcome = `Restored ${size(await restoreFile(file, config, progress))} from ${file}.`;
      else {
        const { backup, replica, commands } = await saveFile(file, config, only, progress);
        const caveat =
          only === null
            ? ""
            : ` It has only what that replica has executed, up to command ${commands}, so later writes may be missing, even acknowledged ones that are in its journal.`;
        outcome = `Saved ${size(backup.length)} from replica ${replica} into ${file}.${caveat}`;
      }
    } catch (error) {
      throw error instanceof UsageError ? new UsageError(`snapshot ${action}: ${error.message}`) : error;
    } finally {
      clearInterval(timer);
      line.clear();
    }
    this.log(outcome);
  }
}
