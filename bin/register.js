// What lets a protocol or workload lie anywhere: its modules find this paxbench, and are modules whatever the project
// around them says. All threads and processes of paxbench that load plug-ins import this file. For tests of a protocol
// do so yourself: `node --import paxbench/register --test`, or, where paxbench is not installed,
// `node --import <clone>/bin/register.js --test`.
import { readFileSync } from "node:fs";
import { registerHooks, stripTypeScriptTypes } from "node:module";
import { fileURLToPath } from "node:url";

const home = new URL("../", import.meta.url).href;
const sources = `${home}src/`;
const installed = home.includes("/node_modules/");

registerHooks({
  resolve(specifier, context, next) {
    // Two copies of paxbench would not know each other's errors.
    if (/^paxbench(\/|$)/.test(specifier)) return next(specifier, { ...context, parentURL: import.meta.url });
    const own = ownSource(specifier, context.parentURL);
    return own === null ? next(specifier, context) : { url: own, format: "module-typescript", shortCircuit: true };
  },
  load(url, context, next) {
    // Below node_modules Node strips no types.
    if (installed && url.startsWith(home) && url.endsWith(".ts"))
      return { format: "module", source: stripTypeScriptTypes(textOf(url)), shortCircuit: true };
    return next(url, isMistakenForCommonJs(url, context.format) ? { ...context, format: formatOf(url) } : context);
  },
});

/**
 * The URL of a module of `src` that another one imports; else null. Node would look for links and for a package.json at
 * each of these imports, and a run has hundreds of them.
 */
function ownSource(specifier, parentURL) {
  if (!parentURL?.startsWith(sources) || !/^\.\.?\/.*\.ts$/.test(specifier)) return null;
  const { href } = new URL(specifier, parentURL);
  return href.startsWith(sources) ? href : null;
}

/** `npm init` writes "type": "commonjs"; without a type Node guesses, and warns. */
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
