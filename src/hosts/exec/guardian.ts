/**
 * A process that kills the nodes of a run once its standard input closes, which happens however paxbench ends. Each line is the id of
 * a process group to kill, or the negative id of one that has ended.
 */
import { createInterface } from "node:readline";

const groups = new Set<number>();
for await (const line of createInterface({ input: process.stdin })) {
  const id = Number(line);
  if (id > 0) groups.add(id);
  else groups.delete(-id);
}
for (const group of groups) {
  try {
    process.kill(-group, "SIGKILL");
  } catch {
    // It has ended meanwhile.
  }
}
