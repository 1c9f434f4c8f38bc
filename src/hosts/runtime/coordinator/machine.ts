/** Finds out how many cores this process may use, and measures how busy they are. */
import { readFileSync, statfsSync } from "node:fs";
import { availableParallelism, cpus, totalmem } from "node:os";
import { dirname, join } from "node:path";
import type { MachineUsage } from "../../../cluster/measure/usage.ts";

/** Reads a file below /proc or /sys, and returns "" if there is none. */
export type Kernel = (file: string) => string;

export const linux: Kernel = (file) => {
  try {
    return readFileSync(file, "latin1");
  } catch {
    return "";
  }
};

/** Returns this process's control group and its ancestors, each of which may limit the resource. */
export const controlGroupsOf = (kernel: Kernel, resource: "cpu" | "memory" = "cpu"): string[] => {
  const groups = kernel("/proc/self/cgroup");
  const ofFirstVersion = new RegExp(String.raw`^\d+:(?:\w+,)*${resource}(?:,\w+)*:(.*)$`, "m");
  const [, own = "/"] = ofFirstVersion.exec(groups) ?? /^0::(.*)$/m.exec(groups) ?? [];
  const all = [own];
  for (let group = own; group !== dirname(group); group = dirname(group)) all.push(dirname(group));
  return all;
};

/** Returns the periods of a control group's quota so far, and how many of them it cut short. */
const periodsOf = (kernel: Kernel, group: string): NonNullable<MachineUsage["quota"]> => {
  const stat =
    kernel(join("/sys/fs/cgroup", group, "cpu.stat")) || kernel(join("/sys/fs/cgroup/cpu", group, "cpu.stat"));
  const count = (line: RegExp): number => Number(line.exec(stat)?.[1] ?? 0);
  return { periods: count(/^nr_periods (\d+)/m), throttled: count(/^nr_throttled (\d+)/m) };
};

/** Returns the tightest CPU limit, in cores. */
const limitOf = (kernel: Kernel): number => {
  let limit = Infinity;
  for (const group of controlGroupsOf(kernel)) {
    const ofFirstVersion = ["quota", "period"].map((name) =>
      kernel(join("/sys/fs/cgroup/cpu", group, `cpu.cfs_${name}_us`)),
    );
    const [quota, period] = (kernel(join("/sys/fs/cgroup", group, "cpu.max")) || ofFirstVersion.join(" "))
      .split(" ")
      .map(Number);
    if (quota! > 0) limit = Math.min(limit, quota! / period!);
  }
  return limit;
};

/** Returns the numbers of the cores that this process may run on, or null if they are unknown. */
const allowedOf = (kernel: Kernel): number[] | null =>
  /^Cpus_allowed_list:\s*(\S+)/m
    .exec(kernel("/proc/self/status"))?.[1]!
    .split(",")
    .flatMap((range) => {
      const [first, last = first] = range.split("-").map(Number) as [number, number?];
      return Array.from({ length: last - first + 1 }, (_, i) => first + i);
    }) ?? null;

const statLinesOf = (kernel: Kernel): RegExpExecArray[] => [...kernel("/proc/stat").matchAll(/^cpu(\d+) (.*)$/gm)];

/** Returns the µs that each of those cores has used so far, and that a hypervisor has taken from it. */
const timesOf = (kernel: Kernel): { readonly used: number; readonly stolen: number }[] => {
  const allowed = allowedOf(kernel);
  if (allowed === null)
    return cpus().map(({ times }) => ({ used: (times.user + times.nice + times.sys + times.irq) * 1000, stolen: 0 }));
  const all = statLinesOf(kernel);
  // LXCFS shows only a container's CPUs, and numbers them from 0, whereas the list keeps the host's numbers.
  const lines = all.length <= allowed.length ? all : all.filter(([, core]) => allowed.includes(Number(core)));
  return lines.map(([, , hundredths]) => {
    const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = hundredths!.split(" ").map(Number);
    return { used: (user + nice + system + irq + softirq) * 10_000, stolen: steal * 10_000 };
  });
};

/** The list of allowed CPUs may include some that are not plugged in, for which /proc/stat has no line. */
const hardwareThreadsOf = (kernel: Kernel): number => {
  const listed = allowedOf(kernel)?.length;
  if (listed === undefined) return cpus().length || availableParallelism();
  return Math.min(listed, statLinesOf(kernel).length || availableParallelism());
};

/**
 * Returns the CPU time that this process can use per second, which may be a fraction under a container's limit. As in the
 * kernel's accounts, each hardware thread counts.
 */
export const usableCores = (kernel = linux): number => Math.min(limitOf(kernel), hardwareThreadsOf(kernel));

/** Counts the hardware threads of a core once, because they slow each other down. */
export const physicalCores = (kernel = linux): number => {
  const siblings = (allowedOf(kernel) ?? [])
    .map((cpu) => kernel(`/sys/devices/system/cpu/cpu${cpu}/topology/thread_siblings_list`))
    .filter((list) => list !== "");
  return Math.min(usableCores(kernel), new Set(siblings).size || Infinity);
};

/** Returns the number of threads that can run at the same time. */
export const wholeCores = (): number => Math.max(1, Math.min(Math.floor(usableCores()), availableParallelism()));

/** Returns the bytes of the machine's memory, or the container's limit if that is lower. */
export const usableMemory = (kernel = linux): number => {
  // Node overlooks the limits of the ancestors, such as that of a pod or a batch job.
  const limits = controlGroupsOf(kernel, "memory").map((group) =>
    Number(
      kernel(join("/sys/fs/cgroup", group, "memory.max")) ||
        kernel(join("/sys/fs/cgroup/memory", group, "memory.limit_in_bytes")),
    ),
  );
  return Math.min(...[totalmem(), process.constrainedMemory(), ...limits].filter((bytes) => bytes > 0));
};

/** Returns a function that gives the machine's usage since this call. */
export const machineMeter = (kernel = linux): (() => MachineUsage) => {
  const groups = controlGroupsOf(kernel);
  const read = () => {
    const [{ user, system }, times] = [process.cpuUsage(), timesOf(kernel)];
    const sumOf = (what: "used" | "stolen"): number => times.reduce((sum, core) => sum + core[what], 0);
    return {
      at: performance.now() * 1000,
      own: user + system,
      cores: times.length,
      used: sumOf("used"),
      stolen: sumOf("stolen"),
      quotas: groups.map((group) => periodsOf(kernel, group)),
    };
  };
  const opened = read();
  return () => {
    const [closed, cores] = [read(), usableCores(kernel)];
    const [quota] = closed.quotas
      .map(({ periods, throttled }, group) => ({
        periods: periods - opened.quotas[group]!.periods,
        throttled: throttled - opened.quotas[group]!.throttled,
      }))
      .filter(({ periods }) => periods > 0)
      .sort((a, b) => b.throttled / b.periods - a.throttled / a.periods);
    return {
      window: closed.at - opened.at,
      cores,
      // Under a CPU limit the cores mostly run other containers, whose load says nothing about this run.
      all: cores === closed.cores ? closed.used - opened.used : null,
      stolen: ((closed.stolen - opened.stolen) * cores) / Math.max(1, closed.cores),
      coordinator: closed.own - opened.own,
      ...(quota && { quota }),
    };
  };
};

/** Returns the usage of two periods together. */
export const addUsage = (a: MachineUsage, b: MachineUsage): MachineUsage => {
  const ofQuota = (what: "periods" | "throttled"): number => (a.quota?.[what] ?? 0) + (b.quota?.[what] ?? 0);
  return {
    window: a.window + b.window,
    cores: b.cores,
    all: a.all === null || b.all === null ? null : a.all + b.all,
    stolen: a.stolen + b.stolen,
    coordinator: a.coordinator + b.coordinator,
    ...((a.quota ?? b.quota) && { quota: { periods: ofQuota("periods"), throttled: ofQuota("throttled") } }),
  };
};

const [tmpfs, ramfs] = [0x01021994, 0x858458f6];

/** Returns whether the folder is on a file system in memory, where a sync does nothing. */
export const isInMemory = (folder: string): boolean =>
  process.platform === "linux" && [tmpfs, ramfs].includes(statfsSync(folder).type);
