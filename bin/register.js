// Module hooks that let a protocol or workload live in any folder. Its imports of "paxbench" resolve to this
// installation, and its files load as ES modules whatever the surrounding project says.
//
// Every thread and process of paxbench that loads plug-ins imports this file. Do the same in a protocol's own tests:
// `node --import paxbench/register --test`, or `node --import <clone>/bin/register.js --test` if paxbench is not
// installed.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { getCompileCacheDir, registerHooks, stripTypeScriptTypes } from "node:module";
import { fileURLToPath } from "node:url";

const home = new URL("../", import.meta.url).href;
const sources = `${home}src/`;
const installed = home.includes("/node_modules/");

registerHooks({
  resolve(specifier, context, next) {
    // Two copies of paxbench would not recognize each other's error classes.
    if (/^paxbench(\/|$)/.test(specifier)) return next(specifier, { ...context, parentURL: import.meta.url });
    const own = ownSource(specifier, context.parentURL);
    if (own !== null) return { url: own, format: "module-typescript", shortCircuit: true };
    const bundle = installed ? bundleOf(specifier, context.parentURL) : undefined;
    return bundle === undefined ? next(specifier, context) : { url: bundle.href, shortCircuit: true };
  },
  load(url, context, next) {
    // Node does not strip types below node_modules.
    if (installed && url.startsWith(home) && url.endsWith(".ts"))
      return { format: "module", source: cachedWithoutTypes(textOf(url)), shortCircuit: true };
    return next(url, isMistakenForCommonJs(url, context.format) ? { ...context, format: formatOf(url) } : context);
  },
});

/**
 * Resolves an import between two modules of `src`, or returns null for any other. Node's resolver would look for
 * symbolic links and a package.json at each of the hundreds of such imports, which adds about a sixth to a run's start.
 */
function ownSource(specifier, parentURL) {
  if (!parentURL?.startsWith(sources) || !/^\.\.?\/.*\.ts$/.test(specifier)) return null;
  const { href } = new URL(specifier, parentURL);
  return href.startsWith(sources) ? href : null;
}

/** Returns the file of vendor/build.js that stands for a library or a font, if one of our own modules asks for it. */
function bundleOf(specifier, parentURL) {
  if (!parentURL?.startsWith(home) || !parentURL.endsWith(".ts") || !/^[@\w][^:]*$/.test(specifier)) return undefined;
  return [`${specifier}.js`, specifier].map((file) => new URL(`vendor/dist/${file}`, import.meta.url)).find(existsSync);
}

/** `npm init` writes "type": "commonjs", and without a type Node guesses and prints a warning. */
function isMistakenForCommonJs(url, format) {
  return (
    /^file:.*\.[jt]s$/.test(url) &&
    !url.includes("/node_modules/") &&
    (format ?? "commonjs").startsWith("commonjs") &&
    /^(?:import|export)\b(?!\s*[(.])/m.test(textOf(url))
  );
}

/**
 * Node caches only what it has stripped itself, so each thread and process would parse all sources again. An entry begins
 * with a digest of the rest, because another process may be writing it.
 */
function cachedWithoutTypes(source) {
  const folder = getCompileCacheDir();
  if (!folder) return withoutTypes(source);
  const { hash } = process.getBuiltinModule("node:crypto");
  const file = `${folder}/paxbench-${hash("sha256", source)}`;
  try {
    const [, digest, cached] = /^(\w+)\n(.*)/s.exec(readFileSync(file, "utf8")) ?? [];
    if (digest && digest === hash("sha256", cached)) return cached;
  } catch {
    // There is no entry yet.
  }
  const stripped = withoutTypes(source);
  try {
    writeFileSync(file, `${hash("sha256", stripped)}\n${stripped}`);
  } catch {
    // A cache that cannot be written only costs time.
  }
  return stripped;
}

/** Node would print an ExperimentalWarning about a function that the user's program has not called. */
function withoutTypes(source) {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(source);
  } finally {
    process.emitWarning = emitWarning;
  }
}

function formatOf(url) {
  return url.endsWith(".ts") ? "module-typescript" : "module";
}

function textOf(url) {
  return readFileSync(fileURLToPath(url), "utf8");
}
