import { expect, test } from "vitest";
import { takeJob } from "../../../src/bench/run/experiment.ts";
import type { Job } from "../../../src/bench/run/job.ts";

test("a thread keeps to its protocol, then takes one that no other runs, and then any", () => {
  const waiting = ["a", "b", "c", "a", "b", "c", "b", "b"].map(
    (url, index) => ({ index, run: { protocol: { url } } }) as Job,
  );
  const protocols = [undefined, undefined];
  const taken = [0, 1, 0, 0, 0, 0, 1, 1, 0].map((thread) => takeJob(waiting, protocols, thread)?.index);
  expect(taken).toEqual([0, 1, 3, 2, 5, 4, 6, 7, undefined]);
});
