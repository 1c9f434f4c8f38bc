// Module hooks that let a protocol or workload live in any folder. Its imports of "paxbench" resolve to this
// installation, and its files load as ES modules whatever the surrounding project says.
//
// Every thread and process of paxbench that loads plug-ins imports this file. Do the same in a protocol's own tests:
// `node --import paxbench/register --test`, or `node --import <clone>/bin/register.js --test` if paxbench is not
// installed.
import { existsSync, readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { fileURLToPath } from "node:url";

const home = new URL("../", import.meta.url).href;
const isClone = existsSync(new URL("src/package.json", home));
const ownCode = `${home}${isClone ? "" : "dist/"}src/`;

registerHooks({
  resolve(specifier, context, next) {
    // Two copies of paxbench would not recognize each other's error classes.
    if (/^paxbench(\/|$)/.test(specifier)) return next(specifier, { ...context, parentURL: import.meta.url });
    const url = ownModule(specifier, context.parentURL);
    return url === null ? next(specifier, context) : { url, format: formatOf(url), shortCircuit: true };
  },
  load(url, context, next) {
    const source = isClone ? null : compiled(url);
    if (source !== null) return { format: "module", source, shortCircuit: true };
    return next(url, isMistakenForCommonJs(url, context.format) ? { ...context, format: formatOf(url) } : context);
  },
});

/**
 * Resolves an import between two modules of `src`, or returns null for any other. Node's resolver would look for
 * symbolic links and a package.json at each of the hundreds of such imports, which adds about a sixth to a run's start.
 */
function ownModule(specifier, parentURL) {
  if (!parentURL?.startsWith(ownCode) || !/^\.\.?\/.*\.[jt]s$/.test(specifier)) return null;
  const { href } = new URL(specifier, parentURL);
  return href.startsWith(ownCode) ? href : null;
}

/**
 * Returns the code that build.js has made of one of our sources, or null. So a built-in plug-in keeps the URL of its source,
 * which results record and stacks name. An entry point that is imported by its path must not become a second copy.
 */
function compiled(url) {
  if (!url.startsWith(home) || !url.endsWith(".ts")) return null;
  const file = `${home}dist/${url.slice(home.length, -2)}js`;
  if (!existsSync(new URL(file))) return null;
  return file.startsWith(ownCode) ? `export * from ${JSON.stringify(file)};` : textOf(file);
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

function formatOf(url) {
  return url.endsWith(".ts") ? "module-typescript" : "module";
}

function textOf(url) {
  return readFileSync(fileURLToPath(url), "utf8");
}
