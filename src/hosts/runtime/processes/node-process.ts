/** Starts our own nodes as child processes. */
import { fork } from "node:child_process";
import { createSecretKey } from "node:crypto";
import { fileURLToPath } from "node:url";
import { deserialize, serialize } from "node:v8";
import { Layout } from "../../../cluster/group/layout.ts";
import { inheritedScratch } from "../../plugins/scratch-files.ts";
import { Child } from "../../supervisor/child.ts";
import { nodeName } from "../nodes.ts";
import { allocatorVariables } from "../tuning/allocator.ts";
import { collectorOptions } from "../tuning/v8.ts";
import { commandOf, directNode, shapeOf, startedByRun, withTraitors, type ClusterConfig } from "./config.ts";

/** The arguments of the launcher that start a node. */
export interface Launch {
  readonly name: string;
  readonly file: string;
  readonly args: readonly string[];
  readonly mayBetray?: boolean;
  /** The node gets this as its first message. */
  readonly direct?: DirectStart;
}

export interface DirectStart {
  readonly config: ClusterConfig;
  readonly node: number;
}

/** A `KeyObject` cannot be serialized, so the secret is sent as bytes. */
interface SentStart extends Omit<DirectStart, "config"> {
  readonly config: Omit<ClusterConfig, "secret"> & { readonly secret: Uint8Array | undefined };
}

const launcher = fileURLToPath(new URL("../../../../bin/run.js", import.meta.url));

/**
 * Returns a launch that hands the node its configuration. Parsing a command line and a cluster file would take longer than
 * the rest of its start. The further arguments only show in a list of processes what this one is.
 */
export const directLaunchOf = (config: ClusterConfig, node: number): Launch => {
  const name = nodeName(node, new Layout(shapeOf(config)));
  return { name, file: launcher, args: [directNode, name, config.data], direct: { config, node } };
};

/** Returns the launch of one node of the cluster that the file describes, with any further `flags`. */
export const launchOf = (file: string, config: ClusterConfig, node: number, flags: readonly string[] = []): Launch => {
  const { command, partition, id } = commandOf(shapeOf(config), node);
  return {
    name: nodeName(node, new Layout(shapeOf(config))),
    file: launcher,
    args: [
      command,
      "--cluster",
      file,
      ...(partition === null ? [] : ["--partition", String(partition)]),
      "--id",
      String(id),
      ...flags,
    ],
  };
};

/** This many lines from the end of a node's stderr are shown when it fails. */
const tailLines = 20;

export type Ended = (code: number | null, signal: string | null, tail: readonly string[]) => void;

/**
 * Tells the process to start a node, or to stop its current node if `start` is null. Errors are ignored, because the end of a
 * process is reported anyway. The secret also goes through this channel, because other users can read a process's arguments.
 */
export const sendStart = (child: Child, start: DirectStart | null): void => {
  const sent: SentStart | null = start && {
    ...start,
    config: { ...start.config, secret: start.config.secret?.export() },
  };
  child.process.send(serialize(sent).toString("base64"), () => {});
};

/** Reads a message of `sendStart`. */
export const readStart = (message: string): DirectStart | null => {
  const sent = deserialize(Buffer.from(message, "base64")) as SentStart | null;
  if (sent === null) return null;
  const { secret, ...config } = sent.config;
  return { ...sent, config: { ...config, ...(secret && { secret: createSecretKey(secret) }) } };
};

/** Calls `ended` once the node has exited and all its output has arrived. */
export const startNode = ({ file, args, mayBetray, direct }: Launch, ended: Ended, tuning = true): Child => {
  const child = fork(file, args, {
    stdio: ["ignore", "ignore", "pipe", "ipc", ...inheritedScratch(4)],
    execArgv: [...(tuning ? collectorOptions() : []), ...process.execArgv],
    env: { ...(tuning && allocatorVariables), ...process.env, [startedByRun]: mayBetray === true ? withTraitors : "1" },
  });
  const node = new Child(child, "own");
  if (direct !== undefined) sendStart(node, direct);
  let tail: string[] = [];
  child.stderr!.setEncoding("utf8").on("data", (text: string) => {
    tail = [...tail, ...text.trimEnd().split("\n")].slice(-tailLines);
  });
  child.on("exit", (code, signal) => {
    if (child.stderr!.closed) ended(code, signal, tail);
    else child.stderr!.once("close", () => ended(code, signal, tail));
  });
  return node;
};
