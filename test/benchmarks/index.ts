/** `npm run bench -- [NAME [FLAG…]]`: one of the benchmarks of this folder, by default `throughput`. */
import { readdirSync } from "node:fs";
import { UsageError } from "../../src/sdk/core/errors.ts";

const [name = "throughput", ...rest] = process.argv.slice(2);
const names = readdirSync(import.meta.dirname)
  .map((file) => file.replace(/\.ts$/, ""))
  .filter((other) => other !== "index");
if (names.includes(name)) {
  process.argv.splice(2, Infinity, ...rest);
  try {
    await import(`./${name}.ts`);
  } catch (error) {
    const isBadFlag = String((error as NodeJS.ErrnoException).code).startsWith("ERR_PARSE_ARGS");
    if (!(error instanceof UsageError) && !isBadFlag) throw error;
    console.error((error as Error).message.split("\n")[0]);
    process.exitCode = 2;
  }
} else {
  console.error(`no benchmark "${name}": allowed: ${names.join(", ")}`);
  process.exitCode = 2;
}
