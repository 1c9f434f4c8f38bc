#!/usr/bin/env node
// The launcher of paxbench. Plug-ins and a clone's sources are TypeScript, which Node runs directly since 22.18 and 23.6.
// An older Node restarts the command under a newer one, so this file uses only JavaScript that old versions understand.
import { spawn } from "node:child_process";
import { closeSync, existsSync, lstatSync, mkdirSync } from "node:fs";
import module from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isatty } from "node:tty";

// When Node exits, it restores the modes of its terminal, and aborts if that has hung up. It skips closed descriptors.
const terminals = [0, 1, 2].filter((fd) => isatty(fd));
process.on("exit", () => {
  for (const fd of terminals) if (!isatty(fd)) closeSync(fd);
});

const [major, minor] = process.versions.node.split(".").map(Number);
const recent = major > 23 || (major === 23 && minor >= 6) || (major === 22 && minor >= 18);
const has = (path) => existsSync(new URL(`../${path}`, import.meta.url));
// Node does not run a clone's sources below node_modules.
const canRun = has("src/package.json") ? !import.meta.url.includes("/node_modules/") : has("dist/src/cli/main.js");

if (!canRun) {
  console.error(
    "paxbench: this installation lacks its build; install it again without --ignore-scripts, or from the tarball that `npm ci && npm pack` makes in a clone",
  );
  process.exitCode = 2;
} else if (recent) {
  enableCompileCache();
  process.env.OCLIF_DISABLE_ENGINE_WARNING ??= "1"; // that check takes as long as loading our commands
  void import("../src/entries/main.js").then(({ main }) => main(process.argv.slice(2)));
} else {
  import("./node/find.js").then(({ cachedNode }) => runUnder(cachedNode())).catch(refuse);
}

/**
 * The cache halves a clone's start-up time, and our threads and child processes inherit it through the environment. Node's
 * default folder belongs to a machine's first user, who could put code into it, and others could not write there.
 */
function enableCompileCache() {
  if (process.env.NODE_COMPILE_CACHE || process.env.NODE_DISABLE_COMPILE_CACHE) return;
  const user = process.geteuid?.(); // On Windows there is none, and each user has a temporary folder.
  const folder = join(tmpdir(), `node-compile-cache-${user ?? "paxbench"}`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const { uid, mode } = lstatSync(folder);
    if (user !== undefined && (uid !== user || (mode & 0o022) !== 0)) return;
  } catch {
    return; // Running without a cache only costs time.
  }
  const { directory } = module.enableCompileCache(folder);
  if (directory) process.env.NODE_COMPILE_CACHE = directory;
}

function refuse(error) {
  console.error(`paxbench: needs Node 22.18, 23.6 or newer, and this is ${process.version}; ${error.message}`);
  process.exitCode = 2;
}

/** Runs the same command line under a suitable Node, forwards signals to it, and exits as it does. */
async function runUnder(node) {
  const { guard } = await import("../src/hosts/supervisor/guardian.js");
  const child = spawn(node, process.argv.slice(1), { stdio: "inherit" });
  child.on("error", () => refuse(new Error(`${node} does not start here: it needs Linux with glibc`)));
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"];
  const passOn = (signal) => child.kill(signal);
  for (const signal of signals) process.on(signal, passOn);
  // SIGKILL cannot be forwarded.
  if (child.pid !== undefined) child.on("exit", guard(child.pid, "now"));
  child.on("exit", (code, signal) => {
    for (const signal of signals) process.off(signal, passOn);
    if (signal) process.kill(process.pid, signal);
    else process.exitCode = code;
  });
}
