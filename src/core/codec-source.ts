/**
 * The source text of generated codecs. Numbers that follow one another are written and read through the local variables
 * `bytes` and `at`, with one look at the end of the buffer for all: a call of `Writer.uint` or `Reader.uint` for each
 * takes more instructions. Very large numbers, and what is no number, are left to those.
 */

/** The bodies of `write(writer, value)` and `read(reader)`. */
type Source = [write: string, read: string];

export interface Field {
  /** Its codec is called so, with a `$` in front. */
  readonly name: string;
  readonly isUint: boolean;
}

const longestUint = 8;

// Loops, and no branch for each length: V8 throws compiled code away whenever a branch is taken for the first time.
const writeUint = (value: string): string => `
  number = ${value};
  if ((number & 0x7fff_ffff) === number) {
    for (; number >= 0x80; number >>= 7) bytes[at++] = number | 0x80;
    bytes[at++] = number;
  } else {
    writer.length = at;
    writer.uint(number);
    at = writer.length;
  }`;

/** Beyond the end it reads what is there, or `undefined`: `Reader.moveTo` finds that out. */
const readUint = (target: string): string => `
  number = bytes[at++];
  if (number >= 0x80) {
    let byte, shift = 7;
    number &= 0x7f;
    do number |= ((byte = bytes[at++]) & 0x7f) << shift;
    while ((shift += 7) < 28 && byte >= 0x80);
    if (byte >= 0x80) {
      reader.position = at - 4;
      number = reader.uint();
      at = reader.position;
    }
  }
  ${target} = number;`;

const locals = "let bytes, at, number;";

/** Around `writeUint` of so many numbers. */
const writing = (count: string | number, numbers: string): string =>
  `bytes = writer.reserve(${longestUint} * ${count}); at = writer.length; ${numbers} writer.length = at;`;

/** Around `readUint`. */
const reading = (numbers: string): string =>
  `bytes = reader.bytes; at = reader.position; ${numbers} reader.moveTo(at);`;

const each = (list: string, body: string): string => `for (let i = 0; i < ${list}.length; i++) { ${body} }`;

/** Of a list of what the codec `element` carries. */
export const listSource = (ofUints: boolean): Source => {
  const write = ofUints
    ? writing("value.length", each("value", writeUint("value[i]")))
    : each("value", "element.write(writer, value[i]);");
  const read = ofUints
    ? reading(each("values", readUint("values[i]")))
    : each("values", "values[i] = element.read(reader);");
  return [
    `${locals} writer.uint(value.length); ${write}`,
    `${locals} const values = reader.emptyList(reader.uint()); ${read} return values;`,
  ];
};

/** The fields in order, with `type` first in what is read when there is one. */
export const structSource = (fields: readonly Field[], type: string | null): Source => {
  const runs = runsOf(fields);
  const writes = runs.map(({ names, isUint }) =>
    isUint
      ? writing(names.length, names.map((name) => writeUint(`value.${name}`)).join(""))
      : names.map((name) => `$${name}.write(writer, value.${name});`).join(""),
  );
  // All are read before the object is made: a collector that comes between would have to be told of each that is put
  // into it later.
  const reads = runs.map(({ names, isUint }) =>
    isUint
      ? reading(names.map((name) => readUint(`const _${name}`)).join(""))
      : names.map((name) => `const _${name} = $${name}.read(reader);`).join(""),
  );
  const properties = fields.map(({ name }) => `${name}: _${name}`);
  if (type !== null) properties.unshift(`type: ${JSON.stringify(type)}`);
  return [`${locals} ${writes.join("")}`, `${locals} ${reads.join("")} return { ${properties.join(", ")} };`];
};

/** Neighbours that are all numbers, or none of them. */
const runsOf = (fields: readonly Field[]): { names: string[]; isUint: boolean }[] => {
  const runs: { names: string[]; isUint: boolean }[] = [];
  for (const { name, isUint } of fields) {
    if (runs.at(-1)?.isUint !== isUint) runs.push({ names: [], isUint });
    runs.at(-1)!.names.push(name);
  }
  return runs;
};
