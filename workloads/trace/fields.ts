/** Decides what each field or column of a trace means, and refuses a trace if an unused one may be a missing one. */
import { UsageError, type Option } from "paxbench";

const roles = ["f", "key", "value", "size", "count", "process", "type"] as const;
export type Role = (typeof roles)[number];

/** The roles that `--set fields` gives, by the normalized name of the trace's field. */
export type Mapping = ReadonlyMap<string, Role | "unused">;

/** Normalizes a name, so `Client_Id` and `client id` become `clientid`, and `:f` becomes `f`. */
export const plain = (name: string): string => name.toLowerCase().replaceAll(/^:|[\s_-]/g, "");

/** Parses `key=id,unused=note`. Returns undefined if the text is malformed or repeats a role or a name. */
export const mappingOf = (text: string): Mapping | undefined => {
  const mapping = new Map<string, Role | "unused">();
  for (const pair of text === "" ? [] : text.split(",")) {
    const [ours = "", theirs = "", ...more] = pair.split("=").map(plain);
    const role =
      ours === "unused" ? ours : roles.find((each) => each === ours && ![...mapping.values()].includes(each));
    if (role === undefined || theirs === "" || more.length > 0 || mapping.has(theirs)) return undefined;
    mapping.set(theirs, role);
  }
  return mapping;
};

export const fieldsOption: Option<string> = {
  default: "",
  doc: "the trace's own names of fields, or the numbers of its columns, as in key=id,f=cmd,unused=note",
  allowed: `pairs such as key=id, with commas, for ${roles.join(", ")} and unused`,
  parse: (text) => mappingOf(text) && text,
};

/** The names under which the publishers' documentation lists the columns of tables. */
const columnNames = new Map<string, Role>(
  Object.entries({
    f: "op operation optype requesttype",
    key: "anonymizedkey objectid objid objectkey objkey",
    size: "valuesize objectsize objsize",
    count: "opcount",
    process: "client clientid",
  }).flatMap(([role, names]) => names.split(" ").map((name) => [name, role as Role] as const)),
);

/** These fields of histories and published traces are known to have no effect on a replay. So is one without a name. */
const harmless = new RegExp(
  `^(?:${[
    "|(?:time|timestamp|ts|optime|latency|duration|elapsed)(?:[mun]?s)?|t|at",
    "index|position|seq|node|region|shard|error|status|note|comment",
    "ttl|keysize|(?:cache)?hits?|(?:sub)?usecase|(?:beginning|ending|start|end)offset|range.*",
  ].join("|")})$`,
);

/** A field is `unused` if that is known to be right, and `unknown` otherwise. */
export type Meaning = Role | "unused" | "unknown";

export const meaningOf = (name: string, mapping: Mapping, isColumn: boolean): Meaning => {
  const normalized = plain(name);
  const mapped = mapping.get(normalized);
  if (mapped !== undefined) return mapped;
  // Only histories have a type, and a count in a list of operations was never a repetition.
  const own = roles.find((role) => role === normalized && role !== (isColumn ? "type" : "count"));
  const role = own ?? (isColumn || normalized === "opcount" ? columnNames.get(normalized) : undefined);
  if (role !== undefined) return [...mapping.values()].includes(role) ? "unused" : role;
  return harmless.test(normalized) ? "unused" : "unknown";
};

/** A field that is not used, and its value in the record at hand. */
export type Unknown = readonly [name: string, value: unknown];

const likely: Readonly<Record<Role, RegExp>> = {
  f: /op|cmd|command|type|method|action|verb|func/,
  key: /key|^k$|id$|name|obj/,
  value: /val|^v$|data|payload|body/,
  size: /size|bytes|len/,
  count: /count|repe|times/,
  process: /proc|client|thread|worker|session|user(?!agent)|conn|^[pt]id$/,
  type: /type|kind|event|phase/,
};

export const soundsLike = (role: Role, name: string): boolean => likely[role].test(plain(name));

/** Throws a `UsageError` that names both sides and the likeliest mapping. One of `missing` would be enough. */
export const refuseMissing = (
  missing: readonly Role[],
  unknown: readonly Unknown[],
  isOptional = false,
  where = "",
): never => {
  const names = unknown.slice(0, 10).map(([name]) => excerpt(name));
  const pairs = missing.flatMap((role) => names.map((name) => [role, name] as const));
  const [role = missing[0]!, name = names.length === 1 ? names[0]! : "NAME"] =
    pairs.find(([each, theirs]) => soundsLike(each, theirs)) ?? [];
  const unused = names.length === 0 ? "" : `, and ${names.join(", ")} ${names.length === 1 ? "is" : "are"} not used`;
  const other = isOptional ? `--set fields=unused=${name} if it means something else` : `a field named ${role}`;
  throw new UsageError(`${where}${role} is missing${unused}; allowed: --set fields=${role}=${name}, or ${other}`);
};

/** Throws a `UsageError` if `--set fields` names a field that is not among `names`. */
export const refuseAbsent = (mapping: Mapping, names: readonly string[]): void => {
  const absent = [...mapping].find(([theirs]) => !names.some((name) => plain(name) === theirs));
  if (absent === undefined) return;
  const allowed = names.slice(0, 20).map(excerpt).join(", ");
  throw new UsageError(`has no field ${excerpt(absent[0])} for --set fields=${absent[1]}=…; allowed: ${allowed}`);
};

export const excerpt = (text: string): string => (text.length <= 40 ? text : `${text.slice(0, 40)}…`);
