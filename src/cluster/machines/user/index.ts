/** `paxbench/machine`: the contract of a user's own state machine. docs/guides/state-machine.md explains it. */
import type { Options } from "../../../sdk/core/option.ts";
import type { ClientEnv } from "../../../sdk/core/workload.ts";

/** The time and the randomness of one command. They are decided when it is submitted, and are the same at every replica. */
export interface Context {
  /** The time in ms since 1970. A later command may have an earlier time, because clients have different clocks. */
  readonly now: number;
  /** Returns a number in [0, 1), like `Math.random`. */
  readonly random: () => number;
}

/** Two commands may be applied in either order, unless one writes a key that the other reads or writes. */
export interface Keys {
  readonly reads?: readonly string[];
  /** A command that writes no key must not change the state. It may be applied at a single replica. */
  readonly writes?: readonly string[];
}

/** The commands that `run` and `fuzz` give a machine. */
export interface MachineWorkload<Command, O> {
  /** Users change these with `--set`. */
  readonly options?: Options<O>;
  /** Returns a client's next command. `sequence` counts that client's commands from 0. */
  next(client: ClientEnv & { readonly sequence: number }, options: O): Command;
}

/** The default export of a machine's module. Commands and results are JSON values. */
export interface Machine<State = unknown, Command = unknown, O = object> {
  /** Results and stored data carry this name. */
  readonly name: string;
  /** Returns a new initial state. */
  create(): State;
  /** Returns at least one key, from the command alone. It throws to refuse a command that is not valid. */
  keys(command: Command): Keys;
  /** Changes the state in place, and returns the command's result. If it throws, the command fails and has no effect. */
  apply(state: State, command: Command, context: Context): unknown;
  /** Returns the whole state as bytes, or as a JSON value, which may hold any number or bigint. Equal states must give equal snapshots, whatever has led to them. */
  snapshot(state: State): unknown;
  /** Returns a new state from what `snapshot` has returned. */
  // oxlint-disable-next-line typescript/no-explicit-any -- only the machine knows the type of its snapshots
  restore(snapshot: any): State;
  readonly workload: MachineWorkload<Command, O>;
  /** `serve` offers the files of this folder at /app/. */
  readonly page?: URL;
}

export const defineMachine = <State, Command, O extends object = object>(
  machine: Machine<State, Command, O>,
): Machine<State, Command, O> => machine;

/**
 * `apply` throws this to fail a command before it has changed anything. After any other exception the replica must rebuild its state
 * from a snapshot, which takes time.
 */
export class CommandError extends Error {
  override readonly name = "CommandError";
}
