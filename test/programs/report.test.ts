/** Tests report.html in Chromium, which has to be on the PATH. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { renderReport } from "../../src/report/index.ts";
import { spacetimePage } from "../../src/report/spacetime/page.ts";
import { resultOf, run, sourceOf } from "../report/fixture.ts";
import { browserOfFile } from "../support/browser.ts";
import { sampled } from "../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-report-page-"));
const browser = browserOfFile();
beforeAll(async () => {
  const runs = [0, 0.1, 1].flatMap((conflict) =>
    [0, 1, 2].map((protocol) =>
      run(protocol, {
        varied: { conflict },
        throughputOpsPerSec: protocol === 0 ? 600 - 500 * conflict : 200 * protocol,
      }),
    ),
  );
  const sweep = { vary: [{ key: "conflict", values: [0, 0.1, 1] }], measure: "throughput" };
  await renderReport([sourceOf({ ...resultOf(...runs), sweep })], folder);
});
afterAll(() => rmSync(folder, { recursive: true }));

const opened = async (width) => {
  const page = await browser().newPage({ viewport: { width, height: 800 } });
  await page.goto(pathToFileURL(join(folder, "report.html")).href);
  return page;
};

test("the first screen has the conditions in a line, the answer and its whole figure", async () => {
  const page = await opened(1280);
  const boxOf = (selector) => page.locator(selector).first().boundingBox();
  for (const selector of ["h1", ".setup:has-text('simulated')", ".said", "#throughput-by-conflict"]) {
    const { x, y, width, height } = await boxOf(selector);
    expect([x + width <= 1280, y + height <= 800], `the box of ${selector}`).toEqual([true, true]);
  }
  expect((await boxOf(".setup")).height).toBeLessThan(25);
  const said = await page.locator(".said > p").allInnerTexts();
  expect(said).toEqual(
    [/^Up to 10\s%.*Protocol A.*throughput/, /100\s%.*Protocol C.*throughput/].map((text) =>
      expect.stringMatching(text),
    ),
  );
});

test("only the answer's table is shown, until a link or printing opens the folds", async () => {
  const page = await opened(1280);
  const tables = page.locator("table:visible");
  expect(await tables.count()).toBe(1);
  expect(await page.locator(".answer b").allInnerTexts()).toEqual(["*400", "*600", "*550"]);
  expect(await page.locator("#checks > summary").innerText()).toMatch(/^✓ .*linearizable/);
  for (const id of ["messages-by-conflict", "again"]) {
    await page.goto(new URL(`#${id}`, page.url()).href);
    await page.locator(`#${id} :is(h3, pre)`).first().waitFor();
  }
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  expect(await tables.count()).toBe(await page.locator("table").count());
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));
  expect(await tables.count()).toBe(1);
});

test.each([400, 1280])("at %i px the answer and the figures are on the screen, and readable", async (width) => {
  const page = await opened(width);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
  const boxes = await page
    .locator(".answer td:visible, #throughput-by-conflict text:visible, #worst-site-p99-by-conflict text:visible")
    .evaluateAll((parts) =>
      parts.map((part) => ({ text: part.textContent, ...part.getBoundingClientRect().toJSON() })),
    );
  expect(boxes.filter(({ left, right }) => left < 0 || right > width)).toEqual([]);
  const names = boxes.filter(({ text }) => text === "Protocol B");
  expect(names.map(({ height }) => height >= 12)).toEqual([true, true, true]);
});

sampled(test, [400, 1280])(
  "at %i px a click hides a protocol, and the links say that they still have it",
  async (width) => {
    const page = await opened(width);
    const figure = page.locator("#throughput-by-conflict");
    const marks = figure.locator('[data-series="Protocol A"][data-tip]:visible');
    await marks.first().scrollIntoViewIfNeeded();
    await marks.first().hover({ force: true });
    expect(await page.getByRole("status").innerText()).toContain("Protocol A: 600 ops/s");
    expect(await figure.locator("figcaption").innerText()).not.toContain("hidden");
    await figure.locator('text[data-label="Protocol A"]:visible').click();
    expect(await marks.count()).toBe(0);
    expect(await figure.locator("figcaption").innerText()).toContain("also the protocols hidden here");
  },
);

test("after Back, a protocol whose box is not ticked is hidden", async () => {
  const page = await opened(1280);
  const figure = page.locator("#throughput-by-conflict");
  await figure.locator('text[data-label="Protocol A"]:visible').click();
  await figure.getByRole("link", { name: "SVG" }).click();
  await page.waitForURL(/\.svg$/);
  await page.goBack();
  await expect.poll(() => page.locator(".protocols input:not(:checked)").count()).toBe(1);
  await expect.poll(() => figure.locator('[data-series="Protocol A"]:visible').count()).toBe(0);
});

test("at 320 px a list of regions without spaces is broken in any paragraph", async () => {
  const page = await opened(320);
  const regions = ["us-east-1", "us-west-2", "eu-west-1", "ap-northeast-1", "ap-southeast-2"];
  const list = regions.map((region) => `<span class="flag">${region}</span>`).join(",");
  await page.locator("body").evaluate((body, text) => body.insertAdjacentHTML("beforeend", text), `<p>${list}</p>`);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(320);
});

test.each([
  [320, ["r0", "r1", "r2"]],
  [1280, ["replica 0", "replica 1", "replica 2"]],
])("at %i px a long diagram opens with the names of its lanes and both decisions", async (width, names) => {
  const events = [
    ...Array.from({ length: 90 }, (_, at) => ({ at, lane: at % 3, type: "noted", note: "leader", value: at })),
    ...[1, 2].map((lane) => ({ at: 90, lane, type: "decided", position: 0, command: `${lane}.1`, attributes: null })),
    { at: 90, lane: 2, type: "violated", check: "agreement", detail: "" },
  ];
  const finding = { kind: "agreement", detail: "" };
  const caption = { title: "", seed: 1, conditions: "", finding, replay: "", isMinimal: true };
  const page = await browser().newPage({ viewport: { width, height: 568 } });
  await page.setContent(spacetimePage({ replicas: 3, clients: 0, events }, caption));
  await page.locator(".violation :focus").waitFor();
  const inView = await page.locator(".name:visible, .label:visible").evaluateAll((texts) =>
    texts.flatMap((text) => {
      const { left, right, top, bottom } = text.getBoundingClientRect();
      const ends = [left + 2, right - 2].map((x) => document.elementFromPoint(x, (top + bottom) / 2));
      return ends.every((end) => end === text) ? text.textContent : [];
    }),
  );
  expect(inView).toEqual(expect.arrayContaining([...names, "replica 1 decides 1.1", "replica 2 decides 2.1"]));
});
