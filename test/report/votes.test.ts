/** The story and the diagram of a protocol whose clients learn from votes. */
import { expect, test } from "vitest";
import { walkAgain } from "../../src/extras/fuzz/run-walk.ts";
import { Trace } from "../../src/hosts/sim/trace.ts";
import { spacetimePage } from "../../src/report/spacetime/page.ts";
import { storyOf } from "../../src/report/spacetime/story.ts";
import { shrinkWalk } from "../../src/extras/fuzz/shrink-walk.ts";
import { walkSeed } from "../../src/extras/fuzz/walked.ts";
import { loadSubject } from "../mutants/hunter.ts";

const subject = await loadSubject({ protocol: "./test/support/optimist.ts" });
const failed = walkSeed(subject, 1, { mode: "short", replicas: 3 });
const { walk } = shrinkWalk(subject, failed.walk, failed.findings[0]);
const trace = new Trace(subject.protocol, walk.replicas);
walkAgain(subject, walk, trace);
const run = trace.runOf(walk.clients);

const before = run.events.slice(
  0,
  run.events.findIndex(({ type }) => type === "violated"),
);
const votes = (events) => events.filter(({ type, name }) => type === "sent" && ["early", "seen"].includes(name));
const accepted = (events) => events.filter(({ type }) => type === "returned");

test("the story has each vote, and each result that a client accepted", () => {
  const { story } = storyOf(run, walk);
  expect(story.filter((line) => line.includes("It votes on"))).toHaveLength(votes(before).length);
  expect(story.filter((line) => /Client \d accepts/.test(line))).toHaveLength(accepted(before).length);
  expect(story.join("\n")).toMatch(
    /gets from client (\d): request (\S+) .*\n +It votes on request \2: seen command=request:\2\.\n +It votes on request \2: early, with the result (.+)\.\n +Client \1 accepts a result for request \2: \3\./,
  );
});

test("the diagram labels them", () => {
  const caption = { title: "Optimist", seed: 1, conditions: "", finding: null, replay: "", isMinimal: true };
  const [page] = /<svg class="diagram".*?<\/svg>/s.exec(spacetimePage(run, caption));
  expect(page.match(/>replica \d votes on /g)).toHaveLength(votes(run.events).length);
  expect(page.match(/>c\d accepts: /g)).toHaveLength(accepted(run.events).length);
  expect(page).not.toContain("no-op");
});
