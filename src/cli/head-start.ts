import { parseArgs } from "node:util";

/**
 * Starts the threads of `paxbench run` before its flags are read, where a glance says that it will need them. A wrong
 * guess costs a little CPU time, and changes nothing else.
 */
export const giveHeadStart = async (args: string[]): Promise<void> => {
  const text = { type: "string" } as const;
  const options = {
    protocol: { ...text, short: "p" },
    transport: text,
    replicas: text,
    cluster: text,
    topology: text,
    help: { type: "boolean", short: "h" },
  } as const;
  const {
    protocol = "",
    transport = "inproc",
    replicas = "3",
    cluster,
    topology,
    help,
  } = parseArgs({ args, options, strict: false }).values;
  if (transport === "sim" && help === undefined) return (await import("../experiment/simulators.ts")).startEarly();
  if (transport !== "inproc" || (cluster ?? topology ?? help) !== undefined || !/^[1-9]$/.test(String(replicas)))
    return;
  (await import("../runtime/threads/workers.ts")).startEarly(Number(replicas), String(protocol).split(",")[0]!);
};
