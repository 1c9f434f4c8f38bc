import { second } from "paxbench";
import { expect, test } from "vitest";
import { RepeatTimeout } from "../../../src/sdk/kit/instances/repeat-timeout.ts";

test("the replies that follow a long outage double the timeout, up to 8 s", () => {
  const timeout = new RepeatTimeout(second);
  const values = Array.from({ length: 5 }, () => {
    timeout.observe(60 * second);
    timeout.update();
    return timeout.value / second;
  });
  expect(values).toEqual([2, 4, 8, 8, 8]);
});
