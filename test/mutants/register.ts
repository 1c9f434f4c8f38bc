/** Loads the mutated files in place of the originals. Without a copy of the project, all others come from the compile cache. */
import { registerHooks } from "node:module";

const texts = new Map(JSON.parse(process.env["PAXBENCH_TEST_MUTATED"]!) as [url: string, text: string][]);

registerHooks({
  load(url, context, next) {
    const source = texts.get(url);
    return source === undefined ? next(url, context) : { format: "module", source, shortCircuit: true };
  },
});
