/** Finds and loads a user's state machine. */
import { pathToFileURL } from "node:url";
import { UsageError } from "../../sdk/core/errors.ts";
import { parseOptions } from "../../sdk/core/option.ts";
import type { Workload } from "../../sdk/core/workload.ts";
import type { StateMachine } from "../../cluster/engine/machine.ts";
import type { Machine } from "../../cluster/machines/user/index.ts";
import { Instance } from "../../cluster/machines/user/instance.ts";
import { replicated } from "../../cluster/machines/user/replicated.ts";
import { audit } from "../../cluster/machines/user/audit.ts";
import { firstCallsOf, workloadOf } from "../../cluster/machines/user/workload.ts";
import { fileAt, loadDefault, ofMachine } from "./modules.ts";
import { fileName, isObject, method, optional, options, type Rule } from "./rules.ts";

/** Returns the URL that `loadMachine` and `loadWorkload` take. Throws a `UsageError`. */
export const resolveMachine = (path: string, cwd: string): string =>
  pathToFileURL(fileAt("machine", path, cwd)).href + ofMachine;

const workload: Rule = {
  allowed: "an object with the function next, and perhaps options",
  holds: (value) => isObject(value) && method.holds(value["next"]) && optional(options).holds(value["options"]),
};
const folder: Rule = {
  allowed: 'the URL of a folder, such as new URL("public/", import.meta.url)',
  holds: (value) => value instanceof URL && value.protocol === "file:",
};

/** Throws a `UsageError`, also if the machine cannot create, store and restore its initial state. */
export const loadMachine = async (url: string): Promise<Machine> => {
  const methods = { create: method, keys: method, apply: method, snapshot: method, restore: method };
  const shape = { name: fileName, ...methods, workload, page: optional(folder) };
  const machine = (await loadDefault("machine", url.slice(0, -ofMachine.length), shape)) as Machine;
  try {
    new Instance(machine, new Instance(machine).snapshot()).snapshot();
  } catch (error) {
    throw new UsageError(`${(error as Error).message}; snapshots must be JSON or a Uint8Array`);
  }
  return machine;
};

/** Is like `loadMachine`, and also refuses a machine whose workload shows a mistake. A service has no later check. */
export const auditedMachine = async (url: string): Promise<Machine> => {
  const machine = await loadMachine(url);
  const own = workloadOf(machine);
  const mistake = audit(machine, firstCallsOf(own, parseOptions(machine.name, own.options, new Map()), 300), 1);
  if (mistake !== null) throw new UsageError(mistake);
  return machine;
};

export const loadWorkloadOfMachine = async (url: string): Promise<Workload> => workloadOf(await loadMachine(url));

/** Returns a function that creates the machine for a replica. */
export const loadReplicated = async (url: string): Promise<() => StateMachine> => replicated(await loadMachine(url));
