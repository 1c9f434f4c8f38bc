// @ts-check
/**
 * Ends child processes if this process is killed. The guardian is a shell that remembers the last line of its input,
 * and runs it when the input closes. It exists only while there is a child to guard.
 *
 * A shell starts much sooner than Node, and needs no module hooks. This file is JavaScript, because the launcher uses it.
 */
import { spawn } from "node:child_process";

/** A node that has not ended this many seconds after its parent has disconnected is killed. */
export const graceSeconds = 2;

const script = `# paxbench guardian
trap '' HUP INT TERM
now() { kill -s KILL -- "$1"; }
gracefully() { kill -s CONT "$1" && sleep ${graceSeconds} && now "$1"; }
while read -r line; do last=$line; done
eval "$last"`;

/** @type {Set<string>} */
const commands = new Set();
/** @type {import("node:stream").Writable | null} */
let input = null;

/**
 * Guards a process until the returned function is called.
 *
 * @param {number} id The id of the process, or the negated id of a process group.
 * @param {"now" | "gracefully"} ending The latter resumes the process, and gives it time to end by itself.
 * @returns {() => void}
 */
export function guard(id, ending) {
  const command = `${ending} ${id} &`;
  commands.add(command);
  update();
  return () => {
    commands.delete(command);
    update();
  };
}

function update() {
  input ??= startGuardian();
  input.write(`${[...commands].join(" ")}\n`);
  if (commands.size > 0) return;
  input.end();
  input = null;
}

function startGuardian() {
  // It gets a session of its own, so that a signal to our process group does not reach it.
  const shell = spawn("/bin/sh", ["-c", script], { stdio: ["pipe", "ignore", "ignore"], detached: true });
  shell.on("error", ({ message }) => console.error(`paxbench: nodes may remain if it is killed: ${message}`));
  return shell.stdin.on("error", () => {});
}
