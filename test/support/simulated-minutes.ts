/**
 * A process that simulates one minute again and again, and tells what each run took: see `ratesOf`. It imports only
 * what every release has, and `--import` decides which paxbench that is.
 */
import { once } from "node:events";
import { createRequire } from "node:module";
import { simulateProtocol, type AnyProtocol, type TestRun } from "paxbench/testing";

export interface Minutes {
  /** The URL of the protocol's module. */
  readonly protocol: string;
  readonly settings: TestRun;
  readonly runs: number;
}

export interface Taken {
  /** CPU time of the process, µs. */
  readonly cpu: number;
  readonly events: number;
}

const { protocol: url, settings, runs } = JSON.parse(process.argv[2]!) as Minutes;
const { default: protocol } = (await import(url)) as { default: AnyProtocol };
// Loading is not measured, and some versions load this at its first use.
createRequire(import.meta.resolve("paxbench"))("hdr-histogram-js");

process.send!("loaded");
await once(process, "message");
const taken = Array.from({ length: runs }, (): Taken => {
  const before = process.cpuUsage();
  const { events, violations } = simulateProtocol(protocol, settings);
  const { user, system } = process.cpuUsage(before);
  if (violations.length > 0) throw new Error(violations[0]!.detail);
  return { cpu: user + system, events };
});
process.send!(taken, () => process.disconnect());
