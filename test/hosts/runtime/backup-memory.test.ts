/** A replica refuses a backup for which it lacks the memory. */
import { expect, test, vi } from "vitest";
import { ServiceMachine } from "../../../src/cluster/machines/service/machine.ts";
import { availableMemory, memoryShortage } from "../../../src/hosts/runtime/node/memory.ts";
import { TakenBackups } from "../../../src/hosts/runtime/node/taken-backups.ts";
import { simulation } from "../../support/kinds.ts";

const unlimited = {
  "/proc/self/status": "VmSize:\t      30 kB\nVmData:\t      10 kB\n",
  "/proc/self/limits": "Max data size   unlimited   unlimited   bytes\n",
  "/proc/self/cgroup": "0::/pod/own\n",
  "/sys/fs/cgroup/pod/own/memory.max": "max\n",
  "/sys/fs/cgroup/pod/own/memory.current": "100\n",
};

test.each([
  ["a limit on data", { "/proc/self/limits": "Max data size   11000   unlimited   bytes\n" }, 760],
  ["a limit on addresses", { "/proc/self/limits": "Max address space   31000   unlimited   bytes\n" }, 280],
  [
    "the limit of a pod, whose cached files count as free",
    {
      "/sys/fs/cgroup/pod/memory.max": "1000\n",
      "/sys/fs/cgroup/pod/memory.current": "990\n",
      "/sys/fs/cgroup/pod/memory.stat": "anon 690\ninactive_file 200\nactive_file 100\n",
    },
    310,
  ],
  [
    "the limit of a container with control groups of version 1",
    {
      "/proc/self/cgroup": "4:memory:/docker/own\n",
      "/sys/fs/cgroup/memory/memory.limit_in_bytes": "1000\n",
      "/sys/fs/cgroup/memory/memory.usage_in_bytes": "900\n",
      "/sys/fs/cgroup/memory/memory.stat": "inactive_file 1\ntotal_inactive_file 20\ntotal_active_file 30\n",
    },
    150,
  ],
])("the available memory follows %s", (_, files, bytes) => {
  expect(availableMemory((file) => ({ ...unlimited, ...files })[file] ?? "")).toBe(bytes);
});

test("a machine has memory for a byte, but not for a petabyte", simulation, () => {
  expect([memoryShortage(1), memoryShortage(2 ** 50)?.needed]).toEqual([null, 2 ** 50 + 2 ** 26]);
});

const question = { mark: 1, atOnce: true, start: 0, end: 0 };

test("a replica that lacks the memory does not try to take the backup", () => {
  const [machine, shortage] = [new ServiceMachine(), { needed: 2, available: 1 }];
  const take = vi.spyOn(machine.backups, "take");
  expect(new TakenBackups(() => shortage).answer(0, { machine }, question)).toEqual(shortage);
  expect(take).not.toHaveBeenCalled();
});

test("a replica whose allocation fails refuses, and can be asked again", simulation, () => {
  const [machine, backups] = [new ServiceMachine(), new TakenBackups()];
  vi.spyOn(machine.backups, "take").mockImplementationOnce(() => new Uint8Array(2 ** 50));
  expect(backups.answer(0, { machine }, question)).toMatchObject({ available: null });
  expect(backups.answer(0, { machine }, { ...question, mark: 2 })).toMatchObject({ isEmpty: true });
});
