/** The import rules of test/README.md as data and code. Pure: files in, complaints out. */
import { posix } from "node:path";

/** These are the entries of src, and those of five of its folders. Each may import only those after it. */
const orders: Readonly<Record<string, readonly string[]>> = {
  src: ["cli", "extras", "report", "bench", "hosts", "cluster", "check", "index.ts", "sdk"],
  "src/extras": ["studies", "testing", "fuzz", "serve", "walk"],
  "src/bench": [
    "api",
    "read-result.ts",
    "result-shape.ts",
    "saturation",
    "sweep",
    "run",
    "inputs.ts",
    "plan",
    "analysis",
    "result",
  ],
  "src/hosts": ["exec", "external", "runtime", "sim", "supervisor", "transport", "storage", "plugins"],
  "src/cluster": ["client", "faults", "group", "machines", "engine", "network", "measure"],
  "src/sdk": ["text", "history", "kit", "core"],
};

const hooks = "bin/register.js";

const isBelow = (file: string, folders: readonly string[]): boolean =>
  folders.some((folder) => file.startsWith(`src/${folder}/`));

/** These have no I/O, clock or randomness of their own, so what happens in them follows from their inputs. */
const pure = ["sdk/core", "sdk/kit", "sdk/history", "check", "cluster", "hosts/sim", "extras/walk"];
/** This folder watches a user's code for clocks and promises, so it must name them. */
const audits = "cluster/machines/user";
const isPure = (file: string): boolean => isBelow(file, pure) && !isBelow(file, [audits]);

const impurities: readonly (readonly [RegExp, string])[] = [
  [/\bDate\b(?!\.UTC\()/, "Date"],
  [/\bperformance\b/, "performance"],
  [/\bMath\.random\b/, "Math.random"],
  [/\bset(?:Timeout|Interval|Immediate)\b/, "a timer of the platform"],
  [/\bqueueMicrotask\b/, "queueMicrotask"],
  [/\bPromise\b|\basync\b|\bawait\b/, "a promise"],
  // A history's field of that name is none of it.
  [/(?<![.\w])process\s*[.[]/, "process"],
];

/** Path from the project's root → text. */
export type Files = ReadonlyMap<string, string>;

/** A line for each broken rule: file, what it does, the rule. */
export const brokenRules = (files: Files, protocols: readonly string[]): string[] =>
  [...files].flatMap(([file, text]) => {
    const code = withoutComments(text);
    const [top] = file.split("/");
    // An adapter does I/O, and may use any package for it.
    if (file.startsWith("protocols/external/"))
      return plugInImports(file, code).filter((rule) => rule.includes(" imports ."));
    if (top === "protocols" || top === "workloads") return [...plugInImports(file, code), ...impure(file, code)];
    if (top !== "src") return [];
    return [
      ...layerImports(file, code),
      ...(isPure(file) ? [...impure(file, code), ...platformImports(file, code)] : []),
      ...namesProtocol(file, code, protocols),
      ...(isBelow(file, hosts) ? rawCapabilities(file, code) : []),
    ];
  });

/** Files of src that no entry reaches. Threads and pools name their file by URL, so any path in quotes counts. */
export const deadFiles = (files: Files, entries: readonly string[]): string[] => {
  const reached = new Set<string>();
  const todo = [...entries];
  for (let file = todo.pop(); file !== undefined; file = todo.pop()) {
    const text = files.get(file);
    if (text === undefined || reached.has(file)) continue;
    reached.add(file);
    for (const [, path] of text.matchAll(/"([.#][^"]+\.[jt]s)"/g)) todo.push(target(file, path!));
  }
  return [...files.keys()].filter((file) => file.startsWith("src/") && !reached.has(file));
};

/**
 * Packages that are loaded with `entry`: by it, and by all that it imports, other than types and what is imported later
 * on.
 */
export const packagesWith = (files: Files, entry: string): string[] => {
  const packages = new Set<string>();
  const reached = new Set([entry]);
  for (const file of reached) {
    for (const specifier of loadedBy(files.get(file)!)) {
      if (specifier.startsWith(".")) reached.add(target(file, specifier));
      else if (!specifier.startsWith("node:")) packages.add(specifier);
    }
  }
  return [...packages].sort();
};

/** Returns the cycles of files that load each other. Types and lazy imports do not count. */
export const importCycles = (files: Files): string[][] => {
  const seen = new Set<string>();
  const visit = (file: string, path: readonly string[]): string[][] => {
    if (path.includes(file)) return [path.slice(path.indexOf(file))];
    if (seen.has(file)) return [];
    seen.add(file);
    return loadedBy(files.get(file) ?? "").flatMap((specifier) => visit(target(file, specifier), [...path, file]));
  };
  return [...files.keys()].filter((file) => !file.startsWith("test/")).flatMap((file) => visit(file, []));
};

const loadedBy = (text: string): string[] =>
  [...withoutComments(text).matchAll(/^(?:import|export) (?!type )(?:[^;]*? from )?"([^"]+)";/gm)].map(
    (match) => match[1]!,
  );

const importsOf = (code: string): string[] =>
  [...code.matchAll(/(?:\bfrom\s*|\bimport\s*\(?\s*)"([^"]+)"/g)].map((match) => match[1]!);

const target = (file: string, specifier: string): string =>
  specifier.startsWith("#") ? specifier.slice(1) : posix.join(posix.dirname(file), specifier);

const entryOf = (folder: string, file: string): string | undefined =>
  file.startsWith(`${folder}/`) ? file.slice(folder.length + 1).split("/")[0] : undefined;

/** Returns the rule that forbids `file` to import `other`, or null. */
const ruleAgainst = (file: string, other: string): string | null => {
  if (other === hooks) return isPure(file) ? "pure code imports only pure code" : null;
  if (!other.startsWith("src/")) return "src imports nothing outside it";
  if (file === "src/index.ts")
    return isBelow(other, ["sdk/core", "sdk/kit", "sdk/history"])
      ? null
      : "authors of plug-ins get core, kit and history, and nothing else";
  if (other === "src/index.ts" || (isBelow(other, ["sdk/kit"]) && !isBelow(file, ["sdk/kit"])))
    return "only plug-ins use the kit";
  for (const [folder, order] of Object.entries(orders)) {
    const [from, to] = [entryOf(folder, file), entryOf(folder, other)];
    if (from === undefined || to === undefined || from === to) continue;
    const allowed = order.slice(order.indexOf(from) + 1);
    if (!allowed.includes(to)) return `${from} may import ${allowed.join(", ") || "nothing"} in ${folder}`;
  }
  return isPure(file) && !isPure(other) ? "pure code imports only pure code" : null;
};

const layerImports = (file: string, code: string): string[] => {
  for (const [folder, order] of Object.entries(orders)) {
    const entry = entryOf(folder, file);
    if (entry !== undefined && !order.includes(entry)) return [`${file}: ${folder}/${entry} is no layer`];
  }
  return importsOf(code).flatMap((specifier) => {
    const rule = specifier.startsWith(".") ? ruleAgainst(file, target(file, specifier)) : null;
    return rule === null ? [] : `${file} imports ${specifier}: ${rule}`;
  });
};

const platformImports = (file: string, code: string): string[] =>
  importsOf(code)
    .filter((specifier) => specifier.startsWith("node:"))
    .filter((specifier) => !(file === "src/cluster/measure/histograms.ts" && specifier === "node:module")) // an import of one file of a package
    .map((specifier) => `${file} imports ${specifier}: no I/O in ${pure.join(", ")}`);

const plugInImports = (file: string, code: string): string[] => {
  const home = file.split("/").slice(0, 2).join("/");
  return importsOf(code)
    .filter(
      (specifier) =>
        !/^paxbench(\/protocols\/\w+)?$/.test(specifier) &&
        !(specifier.startsWith(".") && target(file, specifier).startsWith(`${home}/`)),
    )
    .map(
      (specifier) =>
        `${file} imports ${specifier}: a plug-in imports "paxbench" and its own folder, as a stranger's would`,
    );
};

const impure = (file: string, code: string): string[] =>
  impurities
    .filter(([pattern]) => pattern.test(code))
    .map(([, name]) => `${file} uses ${name}: time and chance are given`);

const hosts = ["cluster", "hosts/sim", "hosts/runtime", "extras/walk", "extras/fuzz", "extras/testing", "extras/serve"];

const rawCapabilities = (file: string, code: string): string[] =>
  [
    ...code.matchAll(
      /\bprotocol\.(orders|registers|commutative|wholeBatches|ignoresKeys|snapshots|transfersLeadership|changesMembers|reads|readsBy|excludes|witnesses|drift|needsAll|quorumSize)\b/g,
    ),
  ].map(([, field]) => `${file} reads protocol.${field}: hosts read capabilitiesOf(protocol)`);

/** "chain" is a plain word, too: it names the protocol in quotes only. */
const patternOf = (protocol: string): RegExp =>
  protocol === "chain" ? /["'`]chain["'`]/i : new RegExp(`\\b${protocol}\\b`, "i");

const namesProtocol = (file: string, code: string, protocols: readonly string[]): string[] =>
  protocols
    .filter((protocol) => patternOf(protocol).test(code))
    .map((protocol) => `${file} names ${protocol}: protocols are found by folder, path or package`);

const withoutComments = (text: string): string =>
  text.replaceAll(/\/\*[\s\S]*?\*\//g, "").replaceAll(/(^|\s)\/\/.*$/gm, "");
