/** The page in Chromium, which has to be on the PATH. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { until } from "../support/cluster.ts";
import { launcher } from "../support/command.ts";
import { Service } from "../support/service.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-page-"));
let browser;
beforeAll(async () => {
  const executablePath = execFileSync("sh", ["-c", "command -v chromium || command -v chromium-browser"], {
    encoding: "utf8",
  }).trim();
  browser = await chromium.launch({ executablePath });
}, 60_000);
afterAll(async () => {
  await browser.close();
  rmSync(folder, { recursive: true });
});

/** `oddities`: errors of its scripts, and requests to anywhere else. */
const opened = async (url) => {
  const page = await browser.newPage();
  const oddities = [];
  page.setDefaultTimeout(60_000);
  page.on("pageerror", (error) => oddities.push(error.message));
  page.on("request", (request) => request.url().startsWith(url) || oddities.push(request.url()));
  await page.goto(url);
  const shows = (replica, text) =>
    page
      .getByRole("article", { name: `replica ${replica}` })
      .getByRole("heading")
      .getByText(text)
      .waitFor();
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  return { page, oddities, shows, press };
};

test("its buttons crash, pause, cut, heal and change members", async () => {
  const service = await Service.start(["-p", "raft", "--set", "preVote=true"], folder);
  onTestFinished(() => service.stop());
  const { page, oddities, shows, press } = await opened(service.url);
  await service.ask("PUT", "/v1/kv/k?replica=1", "v");
  await page.getByRole("article", { name: "replica 1" }).locator(".handled").getByText("1").waitFor();

  await page.locator(".leader").waitFor();
  const { leader } = await service.cluster();
  await press(`crash replica ${leader}`);
  await shows(leader, "down");
  await page.locator(".leader.up").waitFor();
  await press(`restart replica ${leader}`);
  await shows(leader, "up");
  await press(`cut off replica ${leader}`);
  await shows(leader, "cut off");
  await press(`pause 5 s replica ${leader}`);
  await shows(leader, "paused");
  await press("heal all");
  await shows(leader, "up");
  await press("cut 1 to 3");
  await press("heal 1 to 3");
  await press("add replica 3");
  await shows(3, /member|leader/);
  await press("remove replica 1");
  await shows(1, "stands by");

  expect((await service.ask("GET", "/v1/kv/k?replica=3")).json.value).toBe("v");
  await press("crash replica 2");
  await shows(2, "down");
  await press("remove replica 3");
  await page.getByRole("alert").getByText("the new members 0,2 have no quorum").waitFor();
  await press("force the change");
  await press("restart replica 2");
  await shows(3, "stands by");
  expect(await page.locator("canvas").count()).toBe(2);
  await service.stop();
  await page.getByRole("alert").getByText("does not answer").waitFor();
  expect(oddities).toEqual([]);
});

test("it asks for a token, shows markup as text, and says why a step is refused", async () => {
  const markup = "<img src=x onerror=alert(1)>";
  const raft = new URL("../../protocols/raft/index.ts", import.meta.url);
  writeFileSync(
    join(folder, "odd.ts"),
    `import raft from "${raft.href}"; export default { ...raft, name: "odd", title: "${markup}" };`,
  );
  writeFileSync(join(folder, "tokens"), "reader-0123456789 read\n");
  const service = await Service.start(["-p", "./odd.ts", "--replicas", "1", "--tokens", "tokens"], folder);
  onTestFinished(() => service.stop());
  const { page, oddities, press } = await opened(service.url);
  await page.getByLabel("Token").fill("reader-0123456789");
  await press("sign in");
  await press("crash replica 0");
  await page.getByRole("alert").getByText("allowed with admin").waitFor();
  expect([await page.locator("h1").textContent(), await page.locator("img").count(), oddities]).toEqual([
    markup,
    0,
    [],
  ]);
});

test("an EventSource misses nothing across a restart, also if it comes while there is no quorum", async () => {
  const args = ["-p", "raft", "--data", "restarted"];
  let service = await Service.start(args, folder);
  onTestFinished(() => service.stop());
  const { page } = await opened(service.url);
  await service.ask("PUT", "/v1/kv/k", "before");
  await page.evaluate(`
    var got = [], refusals = 0, source = new EventSource("v1/watch?after=0");
    source.addEventListener("put", ({ data }) => got.push(JSON.parse(data).value));
    source.addEventListener("error", ({ data }) => data && refusals++);
  `);
  const comesTo = (condition) => until(() => page.evaluate(condition));
  await comesTo("got.length === 1");
  await service.stop();
  const listen = ["--listen", new URL(service.url).port];
  // The spare alone, which knows of no change.
  const spare = ["--cluster", "restarted/cluster.yaml", "--id", "3", "--timeout", "1s"];
  service = await Service.start([...spare, ...listen], folder);
  await comesTo("refusals > 0");
  await service.stop();
  service = await Service.start([...args, ...listen], folder);
  await service.ask("PUT", "/v1/kv/k", "after");
  await comesTo("got.length >= 2");
  expect(await page.evaluate("got")).toEqual(["before", "after"]);
});

test.each(["inproc", "tcp"])("run --watch shows a benchmark: %s", async (transport) => {
  const args = ["run", "-p", "multipaxos", "--watch", "--transport", transport, "--rate", "300", "--duration", "2m"];
  const run = spawn(process.execPath, [launcher, ...args], { cwd: folder });
  const ended = once(run, "close");
  onTestFinished(() => void run.kill());
  const [line] = await once(run.stderr.setEncoding("utf8"), "data");
  const { page, oddities } = await opened(/open (\S+)/.exec(line)[1]);
  await page.locator(".leader").waitFor();
  await page
    .locator(".throughput")
    .getByText(/^[1-9]/)
    .waitFor();
  expect([await page.getByRole("button").count(), oddities]).toEqual([0, []]);
  run.kill("SIGINT");
  expect(await ended).toEqual([130, null]);
});
