/** The commands that no client submits: the no-op, and the compaction command. */
import { byteSizeOf, commandIdOf, everyKey, noop, type Command } from "../../core/command.ts";
import { maxReplicas } from "../../core/ids.ts";

/**
 * The command that lets every replica drop its dependencies from the log once it has executed them, even if other
 * replicas lack them. It writes a key of its own, so all replicas execute these commands, and compact their logs, in
 * the same order. README.md explains why that matters. No client's command has its origin or its key.
 */
export const compactCommand: Command = {
  ...noop,
  id: commandIdOf(1, maxReplicas),
  readOnly: false,
  keys: [everyKey + 3],
};

export const isClientCommand = ({ id }: Command): boolean => id !== noop.id && id !== compactCommand.id;

/** Copies of such commands can fill a narrow link, so they are not sent on a mere timeout. */
export const isLong = (command: Command): boolean => byteSizeOf(command) >= 1024;
