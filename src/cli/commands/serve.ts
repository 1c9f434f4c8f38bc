/** `paxbench serve`: runs a replicated key-value service with a REST API. */
import { rmSync } from "node:fs";
import { relative } from "node:path";
import * as Flags from "@oclif/core/flags";
import { UsageError } from "../../sdk/core/errors.ts";
import { Command } from "../command.ts";
import { withLeader } from "../examples.ts";
import { onInterrupt } from "../interrupt.ts";
import { byDefault, discoveryFlags, inGroup, listenFlags, partitionFlags, repeatable } from "../run-flags.ts";
import { summaries } from "../summaries.ts";

export default class Serve extends Command {
  static override summary = summaries.serve;
  static override examples = [
    `paxbench serve -p ${withLeader}`,
    `paxbench serve -p ${withLeader} --replicas 5 --data ./data --listen 127.0.0.1:8080`,
    `paxbench serve -p ${withLeader} --partitions 4`,
    "paxbench serve --cluster cluster.yaml --id 0",
    "paxbench serve --cluster cluster.yaml --id 0 --discovery http://127.0.0.1:2379",
  ];
  static override flags = {
    ...inGroup("new cluster", {
      protocol: Flags.string({
        char: "p",
        helpValue: "NAME",
        description: "protocol: a built-in name, a path or a package",
      }),
      set: Flags.string({
        ...repeatable,
        helpValue: "KEY=VALUE",
        description: "set an option of the protocol; repeatable",
      }),
      machine: Flags.string({
        helpValue: "PATH",
        description: "state machine of your own, whose commands go to POST /v1/machine",
      }),
      replicas: Flags.string({ ...byDefault("3"), helpValue: "N", description: "number of replicas" }),
      spares: Flags.string({
        ...byDefault("1 if the protocol can change members"),
        helpValue: "N",
        description: "standby replicas that can become members",
      }),
      durability: Flags.string({
        ...byDefault("fsync"),
        helpValue: "none|wal|fsync",
        description:
          '"none" keeps the state in memory, "wal" writes a log before replying, and "fsync" also syncs it to disk',
      }),
      data: Flags.string({
        ...byDefault("results/serve/NAME"),
        helpValue: "DIR",
        description: "folder for the replicas' logs and the cluster file; a restart continues from it",
      }),
    }),
    ...partitionFlags,
    ...inGroup("existing cluster", {
      cluster: Flags.string({ helpValue: "FILE", description: "serve the cluster that this file describes" }),
      id: Flags.string({
        ...byDefault("none"),
        helpValue: "N,…|all",
        description: "replicas of that cluster to start on this machine",
      }),
    }),
    ...discoveryFlags,
    ...inGroup("API", {
      "read-by": Flags.string({
        ...byDefault("log"),
        helpValue: "log|index|lease|quorum",
        description: "how linearizable reads are served: through the log, by ReadIndex, under a lease, or by a quorum",
      }),
      timeout: Flags.string({ default: "10s", helpValue: "TIME", description: "how long to retry a request" }),
      ...listenFlags("127.0.0.1:7379"),
      "allow-origin": Flags.string({
        ...repeatable,
        helpValue: "ORIGIN",
        description: "let web pages of this origin use the API (CORS), or * for all; repeatable",
      }),
      "no-store-identity": Flags.boolean({
        description: "in a new store, use plain revision numbers as ETags and event IDs, without the store's ID",
      }),
    }),
    ...inGroup("etcd's API", {
      "etcd-listen": Flags.string({
        helpValue: "[HOST:]PORT",
        description: "also serve etcd's v3 gRPC API at this address",
      }),
      "etcd-advertise": Flags.string({
        helpValue: "URL",
        description: "client URL that etcd's member list shows for this server",
      }),
      "etcd-client-ca": Flags.string({
        helpValue: "FILE",
        description: "accept only clients with a certificate of this authority",
      }),
      "etcd-quota": Flags.string({
        ...byDefault("256"),
        helpValue: "MIB",
        description: "memory limit for keys and their history, in MiB",
      }),
    }),
  };

  async run(): Promise<void> {
    const { flags } = await this.parse(Serve);
    const { servicePlanOf } = await import("../../extras/serve/plan/service.ts");
    const plan = await servicePlanOf(flags, process.cwd());
    const { serve } = await import("../../extras/serve/serve.ts");
    const { protocol, config, file } = plan;
    const inside = relative("", file);
    const parts = config.partitioning === undefined ? "" : `, ${config.partitioning.splits.length + 1} partitions`;
    const about = `${protocol.title}${parts}${config.machine ? `, machine ${config.machine.name}` : ""}, ${config.durability === "none" ? "in memory" : `durability ${config.durability}`}, cluster ${inside.startsWith("..") ? file : inside}`;
    const hooks = {
      ready: (url: string, etcdUrl?: string) =>
        this.log(
          `${about}${etcdUrl === undefined ? "" : `, etcd's API at ${etcdUrl}`}: open ${url}${plan.machine?.page ? "app/" : ""}`,
        ),
      log: (line: string) => this.logToStderr(`paxbench: ${line}`),
    };
    if (plan.listening.origins.includes("*") && plan.listening.tokens === null)
      hooks.log("--allow-origin * without --tokens: any web site that you visit can read, write and inject faults");
    if (config.toleratedTraitors !== undefined) {
      const { traitorsText } = await import("../../bench/analysis/warnings.ts");
      const tolerated = Math.min(
        config.toleratedTraitors,
        config.manager ? (config.manager.toleratedTraitors ?? 0) : Infinity,
      );
      hooks.log(
        `this cluster tolerates ${traitorsText(tolerated)}; clients must trust this gateway, and the dashboard shows what each replica claims`,
      );
    }
    const signal = onInterrupt();
    const { directoryOf } = await import("../../bench/plan/cluster/discovery.ts");
    const directory = await directoryOf(flags, config, plan.starts);
    try {
      await serve({ ...plan, config: directory?.config ?? config }, hooks, signal, directory);
    } catch (error) {
      // A file that the journals contradict would refuse the right flags at the next start.
      if (error instanceof UsageError && plan.isFileGuessed) rmSync(file);
      throw error;
    } finally {
      await directory?.close();
    }
  }
}
