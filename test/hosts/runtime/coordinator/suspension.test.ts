import { afterEach, expect, test, vi } from "vitest";
import { SuspensionMeter } from "../../../../src/hosts/runtime/coordinator/suspension.ts";

afterEach(() => void vi.restoreAllMocks());

test.each([
  { what: "a frozen container", late: 6000, suspended: 6000 },
  { what: "a short stop by a signal", late: 500, signal: true, suspended: 500 },
  { what: "a short wait for a disk", late: 500, suspended: 0 },
  { what: "a coordinator that is checking", late: 6000, ran: 6000, suspended: 0 },
  { what: "a busy machine", late: 6000, ran: 100, waited: 5900, signal: true, suspended: 0 },
  { what: "a stop on a busy machine", late: 6000, ran: 500, waited: 1500, suspended: 4000 },
])("$what counts for $suspended ms", ({ late, ran = 0, waited = 0, signal, suspended }) => {
  const clock = vi.spyOn(performance, "now").mockReturnValue(0);
  let counters = "1000 0 1";
  const meter = new SuspensionMeter(() => counters);
  meter.start();
  clock.mockReturnValue(100 + late);
  counters = `${1000 + ran * 1e6} ${waited * 1e6} 2`;
  if (signal) process.emit("SIGCONT");
  meter.stop();
  expect(meter.total).toBe(suspended * 1000);
});
