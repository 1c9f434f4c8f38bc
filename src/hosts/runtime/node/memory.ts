/** Finds out whether this process can afford a large buffer. The kernel may grant one, and kill the process when that fills it. */
import { freemem } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { mebibyte } from "../../../sdk/core/option.ts";
import { controlGroupsOf, linux } from "../coordinator/machine.ts";

/** Both numbers are in bytes. `available` is null if there seemed to be enough, but the allocation has failed. */
export interface Shortage {
  readonly needed: number;
  readonly available: number | null;
}

/** This much must remain, because V8 ends the process if its heap cannot grow. */
const margin = 64 * mebibyte;

/** Returns NaN if the text has no such line, or if that says "unlimited". */
const numberAfter = (name: string, text: string): number =>
  Number(new RegExp(String.raw`^${name}\s+(\d+)`, "m").exec(text)?.[1]);

/**
 * Returns the bytes that this process can still take. On Linux, `process.availableMemory` is not enough. It counts the cached pages
 * of the journal as used, so that a container soon seems full, and it overlooks the limits of a pod and of `ulimit`.
 */
export const availableMemory = (kernel = linux): number => {
  const [status, limits] = [kernel("/proc/self/status"), kernel("/proc/self/limits")];
  if (status === "") return process.availableMemory();
  const leftIn = (folder: string, limit: string, usage: string, prefix: string): number => {
    const read = (file: string): string => kernel(join(folder, file));
    const stat = read("memory.stat");
    const cached = numberAfter(`${prefix}active_file`, stat) + numberAfter(`${prefix}inactive_file`, stat);
    return Number.parseInt(read(limit)) - Number.parseInt(read(usage)) + (cached || 0);
  };
  const left = [
    freemem(),
    numberAfter("Max data size", limits) - 1024 * numberAfter("VmData:", status),
    numberAfter("Max address space", limits) - 1024 * numberAfter("VmSize:", status),
    ...controlGroupsOf(kernel, "memory").flatMap((group) => [
      leftIn(join("/sys/fs/cgroup", group), "memory.max", "memory.current", ""),
      leftIn(join("/sys/fs/cgroup/memory", group), "memory.limit_in_bytes", "memory.usage_in_bytes", "total_"),
    ]),
  ];
  return Math.max(0, Math.min(...left.filter((bytes) => !Number.isNaN(bytes))));
};

/** Returns null if there is memory for a buffer of this size. */
export const memoryShortage = (bytes: number): Shortage | null => {
  // A small buffer is no greater risk than any request, so it needs only as much again.
  const needed = bytes + Math.min(bytes, margin);
  if (needed <= availableMemory()) return null;
  // An idle process may still have the garbage of its last backup. The second collection waits until the first has freed it.
  setFlagsFromString("--expose-gc");
  runInNewContext("gc(); gc();");
  const available = availableMemory();
  return needed <= available ? null : { needed, available };
};
