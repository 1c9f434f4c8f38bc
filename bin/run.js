#!/usr/bin/env node
// The launcher of paxbench. The sources are TypeScript, which Node runs directly since 22.18 and 23.6. An older Node
// restarts the command under a newer one, so this file uses only JavaScript that old versions understand. Node does not
// strip types below node_modules, so there every thread needs the hooks of register.js, which only Node's options can
// pass on.
import { spawn } from "node:child_process";
import { closeSync } from "node:fs";
import module from "node:module";
import { isatty } from "node:tty";

// When Node exits, it restores the modes of its terminal, and aborts if that has hung up. It skips closed descriptors.
const terminals = [0, 1, 2].filter((fd) => isatty(fd));
process.on("exit", () => {
  for (const fd of terminals) if (!isatty(fd)) closeSync(fd);
});

const [major, minor] = process.versions.node.split(".").map(Number);
const recent = major > 23 || (major === 23 && minor >= 6) || (major === 22 && minor >= 18);
const register = new URL("register.js", import.meta.url).href;
const options = register.includes("/node_modules/")
  ? ["--disable-warning=ExperimentalWarning", "--import", register]
  : [];

if (recent && options.every((option) => process.execArgv.includes(option))) {
  // The compile cache halves the start-up time. Our threads and child processes inherit it through the environment.
  const { directory } = module.enableCompileCache();
  if (directory) process.env.NODE_COMPILE_CACHE ??= directory;
  process.env.OCLIF_DISABLE_ENGINE_WARNING ??= "1"; // that check takes as long as loading our commands
  void import("../src/cli/main.ts").then(({ main }) => main(process.argv.slice(2)));
} else if (recent) {
  void runUnder(process.execPath);
} else {
  import("./node/find.js").then(({ cachedNode, nodeOfClone }) => runUnder(nodeOfClone() ?? cachedNode())).catch(refuse);
}

function refuse(error) {
  console.error(`paxbench: needs Node 22.18, 23.6 or newer, and this is ${process.version}; ${error.message}`);
  process.exitCode = 2;
}

/** Runs the same command line under a suitable Node, forwards signals to it, and exits as it does. */
async function runUnder(node) {
  const { guard } = await import("../src/hosts/supervisor/guardian.js");
  const child = spawn(node, [...options, ...process.argv.slice(1)], { stdio: "inherit" });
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
