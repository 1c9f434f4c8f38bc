import { createRequire } from "node:module";
import { join } from "node:path";

const require = createRequire(import.meta.url);
/** The schema is large and checks few figures, so these options leave out work of its compilation. */
const options = {
  strict: false,
  validateFormats: false,
  validateSchema: false,
  inlineRefs: false,
  messages: false,
  code: { optimize: false },
};
let validate: ((spec: unknown) => boolean) | undefined;

/** Checks a figure as its `.vl.json` file has it. The schema is compiled on first use, which takes a second. */
export function isValidSpec(spec: object): boolean {
  const schema = require(join(require.resolve("vega-lite"), "../vega-lite-schema.json"));
  validate ??= new (require("ajv").Ajv)(options).compile(schema);
  return validate!(JSON.parse(JSON.stringify(spec)));
}
