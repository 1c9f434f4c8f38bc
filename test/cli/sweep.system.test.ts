/** Sweeps that are interrupted, resumed or damaged. */
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { launcher, runNode } from "../support/command.ts";
import { runCommand } from "../support/terminal.ts";
import { expectRefusal } from "../support/refusal.ts";
import { expectTexts } from "../support/texts.ts";
import { sampled } from "../support/wide.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "paxbench-sweep-")));
afterAll(() => rmSync(folder, { recursive: true }));

const paxbench = (words: string, interrupt?: () => boolean) =>
  interrupt === undefined
    ? runCommand(words.split(" "), folder)
    : runNode([launcher, ...words.split(" ")], folder, interrupt);

/** Returns every file of a result folder with its content, without the environment and the digests that cover it. */
const contentOf = (path: string): Record<string, string> => {
  const names = readdirSync(join(folder, path), { recursive: true, encoding: "utf8" }).filter(
    (name) => /\.(json|csv|hgrm|hlog|svg)$/.test(name) && !/^manifest\.json|environment\.csv$/.test(name),
  );
  const told = (name: string): string =>
    readFileSync(join(folder, path, name), "utf8")
      .replaceAll(/"environment": ?\{[^}]*\}/g, "")
      .replace(/"sha256":"\w*"/, "");
  return Object.fromEntries(names.sort().map((name) => [name, told(name)]));
};

const sweep =
  "sweep -p raft,epaxos --transport sim --topology epaxos5-aws-2020 --warmup 0s --duration 1s --clients 4 --vary conflict=0,0.5,1 --vary batch=1,64 --repeat 2";

describe("paxbench sweep", () => {
  let whole: Awaited<ReturnType<typeof paxbench>>;
  beforeAll(async () => {
    whole = await paxbench(`${sweep} --out whole`);
  });

  it("runs and draws all points", () => {
    expect(whole.code).toBe(0);
    expect(whole.stderr).toBe("");
    expect(whole.stdout).toMatch(/^Who has the lowest mean latency/);
    const {
      incomplete,
      sweep: varied,
      runs,
    } = JSON.parse(readFileSync(join(folder, "whole/result.json"), "utf8")) as ResultFile;
    expect([incomplete, runs.length]).toEqual([false, 24]);
    expect(varied).toEqual({
      vary: [
        { key: "conflict", values: [0, 0.5, 1] },
        { key: "batch", values: [1, 64] },
      ],
    });
    expect(
      runs.filter((run) => run.varied.conflict === 0.5 && run.varied.batch === 64 && run.protocol === "epaxos"),
    ).toMatchObject([0, 1].map((repeat) => ({ repeat, throughputOpsPerSec: expect.any(Number) })));
    expect(runs[5]!.varied).toEqual({ conflict: 0.5, batch: 1 });
    expect(readdirSync(join(folder, "whole/plots"))).toContain("p99-by-conflict.png");
    expect(readFileSync(join(folder, "whole/runs.csv"), "utf8").split("\n")[0]).toMatch(/,vary\.conflict,vary\.batch$/);
  });

  sampled(it, [
    ["cut", "sweep --resume cut"],
    ["again", `${sweep} --out again`],
  ])("interrupted and resumed (%s), equals the one that was not", async (out, resume) => {
    const cut = await paxbench(`${sweep} --out ${out} --no-report`, () => existsSync(join(folder, out, "runs/3.json")));
    expect(cut.code).toBe(130);
    expect(cut.stderr).toMatch(new RegExp(`incomplete.* paxbench sweep --resume ${out}\n`));
    expect(readdirSync(join(folder, out, "runs")).length).toBeLessThan(24);
    const resumed = await paxbench(resume);
    expect(resumed.code).toBe(0);
    expect(resumed.stderr).toMatch(/\d+ of 24 runs/);
    expect(contentOf(out)).toEqual(contentOf("whole"));
    expect(resumed.stdout.replace(`report: ${out}/`, "report: whole/")).toBe(whole.stdout);
  });

  it("refuses what it cannot go on with", async () => {
    const small = "sweep -p raft --transport sim --duration 100ms --warmup 0s --clients 1 --vary seed=1..2 --no-report";
    expect((await paxbench(`${small} --out small`)).code).toBe(0);
    const expectRefused = async (words: string, subject: string) => expectRefusal(await paxbench(words), subject);
    await expectRefused(`${small} --leader 1 --out small`, "--out small");
    const plan = (clients: number): void =>
      writeFileSync(join(folder, "changing.json"), JSON.stringify({ name: "changing", vary: { clients: [clients] } }));
    const planned = `${small.replace("--clients 1", "--plan changing.json")} --out changing`;
    plan(1);
    expect((await paxbench(planned)).code).toBe(0);
    plan(2);
    await expectRefused(planned, "--resume changing");
    await expectRefused("sweep --resume small --seed 2", "--seed");
    await expectRefused("sweep --resume none", "none");
    writeFileSync(
      join(folder, "small/runs/1.json"),
      readFileSync(join(folder, "small/runs/1.json"), "utf8").replace(/"completed":\d/, '"completed":9'),
    );
    await expectRefused("sweep --resume small", "small/runs/1.json");
    writeFileSync(join(folder, "small/sweep.json"), "{");
    await expectRefused("sweep --resume small", "small/sweep.json");
  });

  it("goes on with a protocol whose code has changed, and repeats the runs of its earlier code", async () => {
    cpSync(new URL("../../protocols/raft", import.meta.url), join(folder, "mine"), { recursive: true });
    const mine =
      "sweep -p ./mine --transport sim --duration 100ms --warmup 0s --vary clients=1..3 --repeat 1 --out edited";
    const sources = () =>
      (JSON.parse(readFileSync(join(folder, "edited/result.json"), "utf8")) as ResultFile).runs.map(
        ({ source }) => source,
      );
    expect((await paxbench(`${mine} --no-report`)).code).toBe(0);
    const [before] = sources();
    for (const run of [1, 2]) rmSync(join(folder, `edited/runs/${run}.json`));
    appendFileSync(join(folder, "mine/log.ts"), "// changed\n");
    const again = await paxbench(mine);
    expect(again.code).toBe(0);
    expectTexts(again.stderr.trimEnd().split("\n"), /0 of 3.*repeating 1/, /edited.earlier.1/, /warning: .*saturate/);
    const [after] = sources();
    expect([before === after, sources()]).toEqual([false, [after, after, after]]);
    const points = readFileSync(join(folder, "edited/tables/points-by-clients.csv"), "utf8");
    expect(points.match(/^\d,Raft,/gm)).toHaveLength(3);
  });
});
