/** Starts the programs of an external system. */
import { spawn } from "node:child_process";
import { Child } from "../supervisor/child.ts";
import { Supervisor } from "../supervisor/supervisor.ts";

export interface Program {
  readonly file: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** Calls `ended` whenever a program ends, with the cause and its last line of output. */
export const startPrograms = (
  programs: readonly Program[],
  ended: (program: number, how: string) => void,
): Supervisor => new Supervisor(programs.keys(), (program) => start(programs[program]!, (how) => ended(program, how)));

/** A server never notices that its parent has died, so this script holds it back until it is guarded. */
const onceGuarded = 'read -r _ && exec "$0" "$@" </dev/null';

const start = ({ file, args, env }: Program, ended: (how: string) => void): Child => {
  // A shell may drop variables with names such as `node.name`.
  const dropped = Object.entries(env).filter(([name, value]) => value !== undefined && /^\d|\W/.test(name));
  const restore = dropped.length === 0 ? [] : ["/usr/bin/env", ...dropped.map((variable) => variable.join("="))];
  const spawned = spawn("/bin/sh", ["-c", onceGuarded, ...restore, file, ...args], { env, detached: true });
  const child = new Child(spawned, "foreign");
  spawned.stdin.on("error", () => {}).end("\n");
  let last = "";
  for (const output of [spawned.stdout, spawned.stderr])
    output.setEncoding("utf8").on("data", (text: string) => (last = text.trimEnd().split("\n").at(-1) || last));
  spawned.once("error", ({ message }) => (last = message));
  spawned.once("close", (code, signal) => {
    const how = signal === null ? `exit code ${code}` : `ended by ${signal}`;
    ended(last === "" ? how : `${how}: ${last}`);
  });
  return child;
};
