/**
 * Generates the source code of the codecs for structs and lists.
 *
 * Consecutive numbers are written and read through the local variables `bytes` and `at`, with one bounds check for all
 * of them. That takes fewer instructions than a call of `Writer.uint` or `Reader.uint` for each. Only very large or
 * invalid numbers fall back to those methods.
 */

/** The bodies of `write(writer, value)` and `read(reader)`. */
type Source = [write: string, read: string];

export interface Field {
  /** The generated code calls the field's codec by this name, with a `$` in front. */
  readonly name: string;
  readonly isUint: boolean;
}

const longestUint = 8;

// This is a loop rather than a branch per length, because V8 deoptimizes when a branch is first taken.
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

/** This may read past the end of the input. `Reader.moveTo` detects that afterwards. */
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

/** Wraps `count` uses of `writeUint` in the code that reserves room for them. */
const writing = (count: string | number, numbers: string): string =>
  `bytes = writer.reserve(${longestUint} * ${count}); at = writer.length; ${numbers} writer.length = at;`;

/** Wraps uses of `readUint` in the code that loads and stores the reader's position. */
const reading = (numbers: string): string =>
  `bytes = reader.bytes; at = reader.position; ${numbers} reader.moveTo(at);`;

const each = (list: string, body: string): string => `for (let i = 0; i < ${list}.length; i++) { ${body} }`;

/** Returns the source for a list. The codec of its elements must be in scope as `element`. */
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

/** Returns the source for a struct. If `type` is given, decoded objects have it as their first property. */
export const structSource = (fields: readonly Field[], type: string | null): Source => {
  const runs = runsOf(fields);
  const writes = runs.map(({ names, isUint }) =>
    isUint
      ? writing(names.length, names.map((name) => writeUint(`value.${name}`)).join(""))
      : names.map((name) => `$${name}.write(writer, value.${name});`).join(""),
  );
  // Read all fields before creating the object. If a garbage collection ran in between, every later store into the
  // object would have to be recorded by the write barrier.
  const reads = runs.map(({ names, isUint }) =>
    isUint
      ? reading(names.map((name) => readUint(`const _${name}`)).join(""))
      : names.map((name) => `const _${name} = $${name}.read(reader);`).join(""),
  );
  const properties = fields.map(({ name }) => `${name}: _${name}`);
  if (type !== null) properties.unshift(`type: ${JSON.stringify(type)}`);
  return [`${locals} ${writes.join("")}`, `${locals} ${reads.join("")} return { ${properties.join(", ")} };`];
};

/** Splits the fields into consecutive runs in which either all or none are numbers. */
const runsOf = (fields: readonly Field[]): { names: string[]; isUint: boolean }[] => {
  const runs: { names: string[]; isUint: boolean }[] = [];
  for (const { name, isUint } of fields) {
    if (runs.at(-1)?.isUint !== isUint) runs.push({ names: [], isUint });
    runs.at(-1)!.names.push(name);
  }
  return runs;
};
