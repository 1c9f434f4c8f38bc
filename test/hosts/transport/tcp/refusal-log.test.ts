import { expect, test } from "vitest";
import { RefusalLog, rememberedRefusals } from "../../../../src/hosts/transport/tcp/refusal-log.ts";

const logging = () => {
  const lines = [];
  const log = new RefusalLog((line) => lines.push(line));
  return { lines, refuse: (remoteAddress, remotePort, reason) => log.add({ remoteAddress, remotePort }, reason) };
};

test("each reason is logged once for each host, whatever its port", () => {
  const { lines, refuse } = logging();
  for (const port of [1, 2])
    for (const host of ["a", "b"]) for (const reason of ["this", "that"]) refuse(host, port, reason);
  expect(lines).toEqual(["a:1: this: closed", "a:1: that: closed", "b:1: this: closed", "b:1: that: closed"]);
});

test("only the latest refusals are remembered", () => {
  const { lines, refuse } = logging();
  for (let reason = 0; reason <= rememberedRefusals; reason++) refuse("a", 1, String(reason));
  lines.length = 0;
  for (const reason of ["1", "0"]) refuse("a", 1, reason);
  expect(lines).toEqual(["a:1: 0: closed"]);
});
