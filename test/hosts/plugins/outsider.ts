/** These are the plug-ins of a user, both sound and broken. */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll } from "vitest";

const workload = (name: string): string => `
import { defineWorkload, uniqueValue } from "paxbench";
export default defineWorkload({
  name: "${name}", summary: "puts", options: {},
  create: ({ client }) => ({
    next: (sequence) => ({ operation: { type: "put", key: "k", value: uniqueValue(client, sequence, 8) }, shared: true }),
  }),
});`;
const typed = (name: string): string => `${workload(name)}\nexport const version: number = 1;`;
const esm = { type: "module" };

const files: Readonly<Record<string, string>> = {
  "package.json": JSON.stringify(esm),
  "typed.ts": typed("typed"),
  "plain.js": workload("plain"),
  "folder-ts/index.ts": typed("folder-ts"),
  "folder-js/index.js": workload("folder-js"),
  "declared/package.json": JSON.stringify({ ...esm, exports: { ".": { require: "./no.cjs", import: "./lib/a.js" } } }),
  "declared/lib/a.js": workload("declared"),
  "declared/index.ts": "throw new Error('not the declared entry');",
  "main/package.json": JSON.stringify({ ...esm, main: "b.js" }),
  "main/b.js": workload("main"),
  "empty/README.md": "",
  "broken-json/package.json": "{",
  "node_modules/a-package/package.json": JSON.stringify({ ...esm, exports: { import: "./c.js" } }),
  "node_modules/a-package/c.js": workload("a-package"),
  "node_modules/@scope/other/package.json": JSON.stringify({ ...esm, main: "d.js" }),
  "node_modules/@scope/other/d.js": workload("@scope/other"),
  "nested/deeper/README.md": "",
  // As `npm init` writes it.
  "commonjs/package.json": JSON.stringify({ type: "commonjs" }),
  "commonjs/typed.ts": `import { part } from "./part.ts";\n${typed("commonjs-typed")}`,
  "commonjs/part.ts": "export const part: number = 1;",
  "commonjs/plain.js": `import old from "./old.js";\n${workload("commonjs-plain")}`,
  "commonjs/old.js": "module.exports = require('node:path').sep;",
  "commonjs/bad-syntax.js": "export default 1;\nlet x = ;\n",
  "linking.ts": 'export { default } from "./link.ts";',
  "linked/target.ts": `import "./beside.ts";\n${typed("linked")}`,
  "linked/beside.ts": "export {};",
  "bad-syntax.ts": "export default 1;\nlet x = ;\n",
  "bad-syntax.js": "export default 1;\nlet x = ;\n",
  "throws.js": "throw new TypeError('first line\\nsecond line');",
  "throws-text.js": "throw 'just text';",
  "missing-import.js": "import './gone.js'; export default 1;",
  "no-default.js": "export const a = 1;",
  "data.csv": "a,b",
  "data.json": "{}",
  "imports-data.js": "import './data.csv';",
  "node.py": "print(1)",
  "constant-f.js": `import primary from "${new URL("../runtime/fixtures/primary.ts", import.meta.url).href}";
    export default { ...primary, byzantineFaults: 1 };`,
  "with-messages.js": workload("with-messages").replace("options: {}", "$&, messages: ['hello']"),
  "number.js": "export default 7;",
  "bad-option.js": workload("bad-option").replace("options: {}", "options: { a: 5 }"),
  "proto-option.js": workload("proto-option").replace(
    "options: {}",
    "options: { ['__proto__']: { default: 1, doc: 'a', allowed: 'b', parse: Number } }",
  ),
  "incomplete.js": "export default { name: 'x', summary: 'y', source: 'z', options: {} };",
};

/** Writes the files to a folder far from this project, without paxbench among its modules. */
export const outsidersFolder = () => {
  const outside = realpathSync(mkdtempSync(join(tmpdir(), "outsider-")));
  afterAll(() => rmSync(outside, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    const file = join(outside, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  symlinkSync("linked/target.ts", join(outside, "link.ts"));
  return { outside, urlOf: (path: string): string => pathToFileURL(join(outside, path)).href };
};
