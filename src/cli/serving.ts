/** The life cycle of the processes `paxbench replica` and `paxbench load`. */
import { UsageError } from "../sdk/core/errors.ts";
import type { DiscoveryFlags } from "../bench/plan/cluster/discovery.ts";
import { readNodeKeys } from "../bench/plan/cluster/key-files.ts";
import { writeToStderr } from "../hosts/plugins/worker-console.ts";
import { failedIo, startedByRun, type ClusterConfig } from "../hosts/runtime/processes/config.ts";
import { reportError } from "./errors.ts";

/** The errors that mean that a node cannot listen at its address. */
const unusable: ReadonlySet<string> = new Set(["EADDRINUSE", "EADDRNOTAVAIL", "EACCES", "ENOTFOUND", "EAI_AGAIN"]);

/**
 * Runs a node until it gets a signal or, if `paxbench run` started it, until that parent disconnects. The parent also
 * receives Ctrl-C, and decides for its nodes.
 *
 * A node that cannot start or continue exits at once, because its connections and timers would keep it alive. `fail`
 * does that with a one-line message. `leave` runs before an orderly exit.
 */
export const serving = async (
  serve: (fail: (error: Error) => void) => Promise<unknown>,
  leave?: () => Promise<void>,
): Promise<void> => {
  const stop = (code = 0): void =>
    leave === undefined ? process.exit(code) : void leave().finally(() => process.exit(code));
  const attended = startedByRun in process.env;
  if (attended && !process.connected) process.exit(0); // the parent has already ended
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => attended || stop());
  if (attended) process.on("disconnect", () => stop());
  try {
    await serve((error) => {
      if (error instanceof UsageError) return stop(reportError(error));
      writeToStderr(Buffer.from(`paxbench: stopped: ${error.message}\n`));
      process.exit(failedIo);
    });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    process.exit(reportError(code !== undefined && unusable.has(code) ? new UsageError(message) : error));
  }
};

const log = (line: string): void => void process.stderr.write(`discovery: ${line}\n`);

/** Runs a node that holds replicas. */
export const servingReplicas = async (
  config: ClusterConfig,
  node: number,
  flags: DiscoveryFlags & { readonly cluster: string; readonly lie?: boolean },
): Promise<void> => {
  const { serveReplica } = await import("../hosts/runtime/processes/replica.ts");
  const clusterFlags = `--cluster ${flags.cluster}${flags.discovery === undefined ? "" : ` --discovery ${flags.discovery}`}`;
  const extras = { keys: config.keys && readNodeKeys(config.keys, node), lies: flags.lie, clusterFlags };
  const { discoveryOf, ownAddressOf } = await import("../bench/plan/cluster/discovery.ts");
  const settings = discoveryOf(flags, config);
  if (settings === null) return serving((fail) => serveReplica(config, node, fail, extras));
  const { Registrant } = await import("../hosts/runtime/discovery/registrant.ts");
  const registrant = new Registrant(config, settings, node, ownAddressOf(flags, config, node), log);
  return serving(
    (fail) => serveReplica(registrant.config, node, fail, { ...extras, registrant }),
    () => registrant.leave(),
  );
};
