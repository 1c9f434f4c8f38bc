/** `paxbench client`: executes the commands on standard input in a running cluster, one after the other. */
import * as Flags from "@oclif/core/flags";
import { UsageError } from "../../sdk/core/errors.ts";
import { millisecond } from "../../sdk/core/ids.ts";
import { Command } from "../command.ts";
import { reportError } from "../errors.ts";
import { discoveryFlag } from "../run-flags.ts";
import { summaries } from "../summaries.ts";

export default class Client extends Command {
  static override summary = summaries.client;
  static override description =
    "The commands are PUT KEY VALUE, GET KEY, SWAP KEY VALUE, DELETE KEY, SCAN FIRST LAST and STOP, one per line.";
  static override examples = ["paxbench client --cluster cluster.yaml"];
  static override flags = {
    cluster: Flags.string({ required: true, helpValue: "FILE", description: "cluster file that the nodes use" }),
    ...discoveryFlag,
    timeout: Flags.string({ default: "30s", helpValue: "TIME", description: "how long to retry a command" }),
  };

  async run(): Promise<void> {
    const { flags } = await this.parse(Client);
    const { duration } = await import("../../bench/plan/state/flag-values.ts");
    const timeout = duration("--timeout", flags.timeout, millisecond);
    const config = await (
      await import("../../bench/plan/cluster/discovery.ts")
    ).locatedCluster(flags.cluster, flags.discovery);
    const { runLines } = await import("../../extras/serve/line-session.ts");
    const protocol = await (await import("../../hosts/plugins/modules.ts")).loadProtocol(config.protocol);
    await runLines(config, protocol, timeout / millisecond, {
      input: process.stdin,
      output: process.stdout,
      failed: (message) => (process.exitCode = reportError(new UsageError(message))),
    });
  }
}
