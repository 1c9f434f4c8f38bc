/**
 * Measures the CPU time and the peak memory of `paxbench check` on growing histories of transactions, including their
 * parsing. `node test/benchmarks/transactions.ts [TRANSACTIONS...]`.
 */
import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { generate, type Event, type Load } from "../check/serializability/store.ts";

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [100_000, 1_000_000];
const launcher = fileURLToPath(new URL("../../bin/run.js", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "paxbench-transactions-"));
const reportUsage =
  "data:text/javascript,process.on('exit',()=>{const u=process.resourceUsage();console.log(u.maxRSS,u.userCPUTime+u.systemCPUTime)})";

const formats = {
  JSON: (event: Event): string => JSON.stringify(event),
  EDN: ({ type, value, process, time }: Event): string => {
    const micros = JSON.stringify(value)
      .replaceAll(/"(\w+)"/g, ":$1")
      .replaceAll("null", "nil")
      .replaceAll(",", " ");
    return `{:type :${type}, :f :txn, :value ${micros}, :process ${process}, :time ${time}}`;
  },
};

const cases = [
  ["list-append", "atomic", "strict-serializable", "JSON"],
  ["list-append", "unchecked", "strict-serializable", "EDN"],
  ["rw-register", "atomic", "strict-serializable", "EDN"],
  ["rw-register", "snapshot", "snapshot-isolation", "JSON"],
  ["rw-register", "stale", "serializable", "JSON"],
  ["rw-register", "stale", "strict-serializable", "JSON"],
] as const;

const write = (file: string, load: Load, format: (event: Event) => string): void => {
  let text = "";
  for (const event of generate(load, 1)) {
    text += `${format(event)}\n`;
    if (text.length < 2 ** 20) continue;
    appendFileSync(file, text);
    text = "";
  }
  appendFileSync(file, text);
};

for (const [model, store, consistency, format] of cases) {
  console.log(`${model}, store ${store}, ${format}`);
  for (const transactions of sizes) {
    const file = join(folder, "history");
    write(file, { model, store, transactions, processes: 20, keys: 20, writesPerKey: 32 }, formats[format]);
    const command = [launcher, "check", file, "--model", model, "--consistency", consistency, "--timeout", "10m"];
    const { stdout, stderr } = spawnSync(process.execPath, ["--import", reportUsage, ...command], { encoding: "utf8" });
    const [, verdict, rss, cpu] = /^([^:]+):.*\n(\d+) (\d+)\s*$/s.exec(stdout) ?? [];
    if (verdict === undefined) throw new Error(stdout + stderr);
    const [size, seconds, peak] = [statSync(file).size / 2 ** 20, Number(cpu) / 1e6, Number(rss) / 1024];
    console.log(
      `${transactions.toLocaleString("en-US").padStart(11)} transactions, ${size.toFixed(0).padStart(3)} MiB: ` +
        `${seconds.toFixed(1).padStart(4)} s of CPU, ${peak.toFixed(0).padStart(4)} MiB at most; ${verdict}`,
    );
    rmSync(file);
  }
}
rmSync(folder, { recursive: true });
