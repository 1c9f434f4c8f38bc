/** Tests what leads from a failure of `exec:` nodes to their bug. */
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import check from "../../../src/bench/run/check-task.ts";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { diagramOf } from "../../../src/hosts/exec/diagram.ts";
import { ErrorLog } from "../../../src/hosts/exec/error-log.ts";
import { MessageLog } from "../../../src/hosts/exec/message-log.ts";
import { timelinePage } from "../../../src/report/timeline/page.ts";

const party = (name) => ({ name, site: Number(name[1]) % 2 });

const logged = () => {
  const log = new MessageLog(join(tmpdir(), `paxbench-messages-${process.pid}`));
  onTestFinished(() => log.close());
  const send = (at, src, dest, body) =>
    log.add(party(src), party(dest), JSON.stringify({ src, dest, body }), at, at + 1, true);
  return { log, send };
};

/** The second client gives up a write, and then misses the write of the first. */
const staleRead = () => {
  const history = new RecordedHistory();
  history.called(1, { type: "put", key: "2", value: Buffer.from("1000000") }, 10);
  history.abandoned(1, 2, 20);
  history.called(0, { type: "put", key: "1", value: Buffer.from("1000001") }, 1000);
  history.returned(0, { ok: true, value: null }, 1100);
  history.called(1, { type: "get", key: "1" }, 2000);
  history.returned(1, { ok: true, value: null }, 2100);
  const repliers = ["n0", "n1", "n0"].map((node, index) => ({ node, since: index * 2_100_000 }));
  return check({ jsonLines: history.toJsonLines(), callers: ["c1", "c2"].map((name) => ({ name, repliers })) });
};

test("the text and the timeline name clients as the nodes do, also after a timeout", async () => {
  const { violations, witness } = await staleRead();
  for (const text of [
    violations[0].detail,
    timelinePage(witness, { source: "run", operations: 3, keys: 2, faults: [] }),
  ]) {
    expect(text).toContain("c1 via n0");
    expect(text).toContain("c2 via n1");
    expect(text).not.toMatch(/process \d/);
  }
});

test("a diagram of many messages keeps the election, and the acknowledgement of a write", async () => {
  const { log, send } = logged();
  send(1, "n0", "n1", { type: "vote" });
  send(1000, "c1", "n0", { type: "write", key: 1, value: 1_000_001, msg_id: 1 });
  for (let id = 0; id < 300; id++) {
    send(1010 + id, "n0", "n1", { type: "append", id, entries: id < 50 ? [] : [1_000_001], msg_id: id });
    send(1015 + id, "n1", "n0", { type: "ack", id, in_reply_to: id });
  }
  const { events } = diagramOf(log, (await staleRead()).witness, 2, []);
  const sent = events
    .filter(({ type }) => type === "sent")
    .map(({ name, content }) => `${name} ${content.split(" ")[0]}`);
  expect(sent).toEqual(["vote ", "write key=1", "append id=50", "ack id=50", "append id=299", "ack id=299"]);
});

test("the kept messages are JSON, also those that were cut short", () => {
  const { log, send } = logged();
  send(1, "n0", "n1", { type: "short" });
  send(2, "n0", "n1", { type: "long", text: '"'.repeat(20_000) });
  expect(
    log
      .jsonLines(0)
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line)),
  ).toMatchObject([
    { from: "n0", to: "n1", sentAt: 1, at: 2, arrived: true, message: { body: { type: "short" } } },
    { beginning: log.between(2, 2, 1)[0].line },
  ]);
});

test.each([
  "panic: runtime error: index out of range",
  'Exception in thread "main" java.lang.NullPointerException',
  "thread 'main' panicked at src/main.rs:2:5:",
  "TypeError: log is not iterable",
])("the end of standard error includes the cause above a long stack: %s", (cause) => {
  const log = new ErrorLog();
  log.add(Buffer.from(`started\n${cause}\n${"  at handleException\n".repeat(30)}`));
  expect(log.ending).toHaveLength(11);
  expect(log.ending[0]).toBe(cause);
});
