/** The page in Chromium, which has to be on the PATH. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { browserOfFile } from "../support/browser.ts";
import { until } from "../support/cluster.ts";
import { launcher, waitingFor } from "../support/command.ts";
import { Service } from "../support/service.ts";
import { sampled, wide } from "../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-page-"));
const browser = browserOfFile();
afterAll(() => rmSync(folder, { recursive: true }));

/** Opens the page. `oddities` collects the errors of its scripts, and its requests to other places. */
const opened = async (url) => {
  const page = await browser().newPage();
  // An open page goes on polling and drawing.
  onTestFinished(() => page.close());
  const oddities = [];
  page.setDefaultTimeout(60_000);
  page.on("pageerror", (error) => oddities.push(error.message));
  page.on(
    "request",
    (request) =>
      request
        .url()
        .replace(/^blob:/, "")
        .startsWith(url) || oddities.push(request.url()),
  );
  await page.goto(url);
  const shows = (replica, text) =>
    page
      .getByRole("article", { name: `replica ${replica}` })
      .getByRole("heading")
      .getByText(text)
      .waitFor();
  /** The wait keeps the next click on the same button from counting as a double click. */
  const press = async (name) => {
    await page.getByRole("button", { name, exact: true }).click();
    if (/\d$|load$/.test(name)) await page.waitForTimeout(500);
  };
  const says = (state) => page.locator("header").getByRole("status").getByText(state, { exact: true }).waitFor();
  const lists = (event) => page.getByRole("listitem").getByText(event).first().waitFor();
  const counts = (name) =>
    page
      .locator(`.legend .${name} b`)
      .getByText(/^[1-9]/)
      .waitFor();
  return { page, oddities, shows, press, says, lists, counts };
};

test("its buttons crash, pause, cut, heal and change members", async () => {
  const service = await Service.start(["-p", "raft", "--set", "preVote=true", "--timeout", "60s"], folder);
  onTestFinished(() => service.stop());
  const { page, oddities, shows, press } = await opened(service.url);
  await service.ask("PUT", "/v1/kv/k?replica=1", "v");
  await page
    .getByRole("article", { name: "replica 1" })
    .locator(".handled")
    .getByText(/^[1-9]/)
    .waitFor();

  await page.locator(".replica.leader").waitFor();
  const { leader } = await service.cluster();
  await press(`crash replica ${leader}`);
  await shows(leader, "down");
  await page.locator(".leader.up").waitFor();
  await press(`restart replica ${leader}`);
  await shows(leader, "up");
  await press(`cut off replica ${leader}`);
  await shows(leader, "cut off");
  await press(`heal replica ${leader}`);
  await shows(leader, "up");
  await press(`pause 5 s replica ${leader}`);
  await shows(leader, "paused");
  await press("heal all");
  await shows(leader, "up");
  await press("cut 1 to 3");
  await press("heal 1 to 3");
  await press("add replica 3");
  await shows(3, /member|leader/);
  await press("remove replica 1");
  await shows(1, "spare");

  expect((await service.ask("GET", "/v1/kv/k?replica=3")).json.value).toBe("v");
  await press("crash replica 2");
  await shows(2, "down");
  await press("remove replica 3");
  await page.getByRole("alert").getByText("the new members 0,2 have no quorum").waitFor();
  expect(await page.getByRole("alert").textContent()).toMatch(/reachable$/);
  await press("force the change");
  await press("restart replica 2");
  await shows(3, "spare");
  expect(await page.locator("canvas").count()).toBe(2);
  await service.stop();
  await shows(0, "unknown");
  expect([await page.locator("header strong").textContent(), await page.locator(".up").count()]).toEqual(["Ended", 0]);
  expect(oddities).toEqual([]);
});

test("a double click acts once", async () => {
  const service = await Service.start("-p raft --replicas 1 --spares 0 --data twice --timeout 60s".split(" "), folder);
  onTestFinished(() => service.stop());
  const { page, oddities, press, lists } = await opened(service.url);
  const sent = [];
  page.on("request", (request) => request.method() !== "GET" && sent.push(request.postData() ?? request.method()));
  for (const name of ["start load", "crash replica 0"])
    await page.getByRole("button", { name }).evaluate((button) => [button.click(), button.click()]);
  await page.waitForTimeout(500);
  await press("restart replica 0");
  await lists("replica 0 is back");
  expect(sent).toEqual(["PUT", '{"crash":0}', '{"restart":0}']);
  expect(oddities).toEqual([]);
});

test("Enter writes in the field of the value, and otherwise sends the request that the form shows", async () => {
  const service = await Service.start("-p raft --replicas 1 --spares 0 --data enter --timeout 60s".split(" "), folder);
  onTestFinished(() => service.stop());
  await service.ask("PUT", "/v1/kv/config", "precious");
  const { page, oddities, press } = await opened(service.url);
  const sent = [];
  page.on("request", (request) => {
    if (request.url().includes("/v1/kv/")) sent.push([request.method(), request.url(), request.postData()]);
  });
  const answers = (text) => page.locator("output").getByText(text).waitFor();
  /** Returns the request that was shown before Enter. */
  const enter = async (label, text) => {
    await page.getByLabel(label).fill(text);
    const shown = await page.locator(".curl").textContent();
    await page.getByLabel(label).press("Enter");
    return shown;
  };
  const [greeting, config] = ["greeting", "config"].map((key) => `${service.url}/v1/kv/${key}`);

  expect(await enter("Value", "first")).toBe(`curl -X PUT -d first ${greeting}`);
  await answers('"revision":2');
  await press("read");
  await answers("first");
  expect(await enter("Key", "config")).toBe(`curl ${config}`);
  await answers('"key":"config"');
  expect((await service.ask("GET", "/v1/kv/config")).json.value).toBe("precious");
  await press("write");
  await answers('"revision":3');
  await enter("Key", "");
  await press("read");
  expect(await enter("Key", "greeting")).toBe(`curl -X PUT -d first ${greeting}`);
  await answers('"revision":4');
  await press("read");
  await answers("first");
  expect(await enter("Value", "second")).toBe(`curl -X PUT -d second ${greeting}`);
  await answers('"revision":5');
  await press("read");
  await answers("second");
  await page.getByLabel("Value").press("Enter");
  await answers('"revision":6');
  expect(sent).toEqual([
    ["PUT", greeting, "first"],
    ["GET", greeting, null],
    ["GET", config, null],
    ["PUT", config, "first"],
    ["PUT", greeting, "first"],
    ["GET", greeting, null],
    ["PUT", greeting, "second"],
    ["GET", greeting, null],
    ["PUT", greeting, "second"],
  ]);
  expect(oddities).toEqual([]);
});

test("a refused step is no event, and its refusal goes with its cause", async () => {
  const service = await Service.start(["-p", "raft", "--data", "refused", "--timeout", "60s"], folder);
  onTestFinished(() => service.stop());
  const { page, oddities, press, says, lists } = await opened(service.url);
  const steps = () =>
    page
      .getByRole("listitem")
      .getByText(/^(crash|restart|add|remove) /)
      .allTextContents();
  const refusal = page.getByRole("alert").getByText("have no quorum");
  await says("Serving");
  for (const replica of [0, 1]) await press(`crash replica ${replica}`);
  await says("No quorum, 1 of 3 members");
  for (const name of ["add replica 3", "remove replica 0"]) {
    const [response] = await Promise.all([page.waitForResponse("**/v1/cluster/steps"), press(name)]);
    expect(response.status()).toBe(409);
  }
  for (let polls = 0; polls < 3; polls++) await page.waitForResponse("**/v1/cluster");
  expect(await refusal.isVisible()).toBe(true);
  expect(await steps()).toEqual(["crash replica 1", "crash replica 0"]);

  for (const restart of [0, 1]) await service.step({ restart });
  await says("Serving");
  expect([await refusal.count(), await page.getByRole("button", { name: "force the change" }).count()]).toEqual([0, 0]);
  await press("add replica 3");
  await lists("the members are 0, 1, 2, 3");
  expect((await steps()).slice(0, -2)).toEqual(["add replica 3", "restart replica 1", "restart replica 0"]);
  expect(oddities).toEqual([]);
});

test("with partitions, a step is one event, and a refusal belongs to its group", async () => {
  const cluster = "-p raft --partitions 2 --spread --spares 0 --manager-replicas 1 --data groups --timeout 60s";
  const service = await Service.start(cluster.split(" "), folder);
  onTestFinished(() => service.stop());
  const { page, oddities, shows, press, says, lists } = await opened(service.url);
  await says("Serving");
  await press("cut 0 to 1");
  await lists("cut 0");
  await press("heal all");
  await lists("heal");
  expect(await page.getByRole("listitem").getByText("heal").count()).toBe(1);
  await press("crash replica 2");
  await shows(2, "down");
  await press("remove replica 1");
  const force = page.getByRole("button", { name: "force the change" });
  await force.waitFor();
  await press("partition 1");
  await force.waitFor({ state: "hidden" });
  expect(oddities).toEqual([]);
});

test("a visitor writes a key, starts the load, and sees an outage and its end", wide, async () => {
  const service = await Service.start(["-p", "raft", "--timeout", "20s", "--data", "outage"], folder);
  onTestFinished(() => service.stop());
  const { page, oddities, shows, press, says, lists, counts } = await opened(service.url);
  await says("Serving");
  const [key, value] = ["a/../b c's", "@it's $HOME"];
  await page.getByLabel("Key").fill(key);
  await page.getByLabel("Value").fill(value);
  await press("write");
  await page.locator("output").getByText('"revision":1').waitFor();
  const curl = async () =>
    JSON.parse(execFileSync("sh", ["-c", `${await page.locator(".curl").textContent()} -s --noproxy '*'`]));
  expect(await curl()).toEqual({ key, revision: 2 });
  await press("read");
  await page.locator("output").getByText(value).waitFor();
  expect(await curl()).toEqual({ key, value, revision: 2 });

  await press("start load");
  await page.getByText("Load: 20 writes/s").waitFor();
  await counts("opsPerSec");
  const { leader } = await service.cluster();
  const followers = [0, 1, 2].filter((replica) => replica !== leader);
  for (const replica of followers) await press(`crash replica ${replica}`);
  await says("No quorum, 1 of 3 members");
  await shows(leader, "no quorum");
  await counts("waiting");
  await counts("failed");
  await page.getByText("no replies").waitFor();
  await press(`restart replica ${followers[0]}`);
  await says("Serving, 2 of 3 members");
  for (const event of ["is the leader", `crash replica ${followers[1]}`, "no quorum, 1 of 3", "serving again after"])
    await lists(event);
  await press("stop load");
  await lists("load stopped");
  expect((await service.ask("GET", "/v1/kv")).json).toMatchObject({ revision: 2, entries: [{ key, value }] });
  expect([service.log, oddities]).toEqual([expect.stringContaining("load started"), []]);
});

test.each(["chain", "epaxos"])("it shows outages from pauses, cut links and slow links: %s", wide, async (protocol) => {
  const service = await Service.start(["-p", protocol], folder);
  onTestFinished(() => service.stop());
  const { says, oddities } = await opened(service.url);
  const outages = [
    [[1, 2].map((replica) => ({ pause: { replica, for: "1m" } })), "No quorum, 1 of 3 members"],
    [[{ partition: [[0], [1], [2]] }], "No quorum, 1 of 3 members"],
    [[{ loss: { from: "all", to: "all", share: 1 } }], "Stalled, 3 of 3 members"],
  ];
  for (const [steps, state] of outages) {
    await says("Serving");
    for (const step of steps) await service.step(step);
    await says(state);
    await service.step({ heal: "all" });
  }
  await says("Serving");
  expect(oddities).toEqual([]);
});

test("it asks for a token, offers what its role allows, and shows markup as text", async () => {
  const markup = "<img src=x onerror=alert(1)>";
  const raft = new URL("../../protocols/raft/index.ts", import.meta.url);
  writeFileSync(
    join(folder, "odd.ts"),
    `import raft from "${raft.href}"; export default { ...raft, name: "odd", title: "${markup}" };`,
  );
  writeFileSync(join(folder, "tokens"), "reader-0123456789 read\nadmin-0123456789\n");
  const service = await Service.start(
    ["-p", "./odd.ts", "--replicas", "1", "--spares", "0", "--tokens", "tokens", "--timeout", "60s"],
    folder,
  );
  onTestFinished(() => service.stop());
  const { page, oddities, press } = await opened(service.url);
  const signIn = async (token) => {
    await page.getByLabel("Token").fill(token);
    await press("sign in");
  };
  await signIn("reader’s-0123456789");
  await page.getByRole("alert").getByText('has "’"').waitFor();
  await page.reload();
  await signIn("unknown-0123456789");
  await page.getByRole("alert").getByText("does not know this token").waitFor();
  await signIn("reader-0123456789");
  await page.getByRole("article").first().waitFor();
  expect(await page.getByRole("button").allTextContents()).toEqual(["sign out", "read"]);
  expect([await page.locator("h1").textContent(), await page.locator("img").count()]).toEqual([markup, 0]);
  await press("sign out");
  await signIn("admin-0123456789");
  await press("crash replica 0");
  await page.getByText("No quorum, 0 of 1 member", { exact: true }).waitFor();
  await page.getByRole("link", { name: "metrics" }).click();
  await page.getByText("paxbench_replica_up").waitFor();
  expect([page.url().includes("0123456789"), oddities]).toEqual([false, []]);
});

test("an EventSource misses nothing across a restart, also if it comes while there is no quorum", wide, async () => {
  const args = ["-p", "raft", "--data", "restarted", "--timeout", "60s"];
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

sampled(test, ["inproc", "tcp"])("run --watch shows a benchmark: %s", async (transport) => {
  const args = ["run", "-p", "multipaxos", "--watch", "--transport", transport, "--rate", "300", "--duration", "2m"];
  writeFileSync(join(folder, "split.yaml"), "name: split\nsteps: [{ at: 4s, partition: [[0], [1], [2]] }]");
  const flags = "--warmup 1s --scenario split.yaml --no-report".split(" ");
  const run = spawn(process.execPath, [waitingFor({ repliesInWarmup: 600 }), launcher, ...args, ...flags], {
    cwd: folder,
  });
  const ended = once(run, "close");
  onTestFinished(() => void run.kill());
  const [line] = await once(run.stderr.setEncoding("utf8"), "data");
  const { page, oddities, says, lists } = await opened(/open (\S+)/.exec(line)[1]);
  await says("No quorum, 1 of 3 members");
  await lists("partition 0 | 1 | 2");
  await lists("is the leader");
  const { samples, events } = await page.evaluate('fetch("v1/cluster").then((response) => response.json())');
  expect(samples.some(({ opsPerSec }) => opsPerSec > 0)).toBe(true);
  expect(events.filter(({ kind }) => kind === "fault")).toHaveLength(1);
  expect([await page.getByRole("button").count(), oddities]).toEqual([0, []]);
  run.kill("SIGINT");
  expect(await ended).toEqual([130, null]);
  await says("Ended");
});
