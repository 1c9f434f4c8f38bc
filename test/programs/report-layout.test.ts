/** Checks the layout of the pages of built-in plans in Chromium, which has to be on the PATH. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, expect, test } from "vitest";
import { browserOfFile } from "../support/browser.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled } from "../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-layout-"));
const browser = browserOfFile();
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs in the page, and opens everything that is folded. */
// oxlint-disable unicorn/consistent-function-scoping -- the page gets only the text of this function
function layout() {
  const all = (selector, parent = document) => [...parent.querySelectorAll(selector)];
  const visible = (selector) => all(selector).filter((part) => part.checkVisibility());
  const box = (part) => part.getBoundingClientRect();
  const shown = visible("figure").map(({ id }) => id);
  for (const details of all("details")) details.open = true;
  const isOutside = (inner, outer) =>
    inner.left < outer.left - 1 ||
    inner.right > outer.right + 1 ||
    inner.top < outer.top - 1 ||
    inner.bottom > outer.bottom + 1;
  return {
    shown,
    command: all("#again pre")[0].textContent,
    scenarios: all(".scenarios li, .answer h3").filter(({ textContent }) => /^[\w-]+: /.test(textContent)).length,
    pageWidth: document.documentElement.scrollWidth,
    columns: new Set(all("figure").map((figure) => Math.round(box(figure).left))).size,
    widths: new Set(all("figure").map((figure) => Math.round(box(figure).width))).size,
    withoutCaption: all("figure").length - visible("figcaption").length,
    clipped: visible("figure svg text")
      .filter((text) => text.textContent.trim() && isOutside(box(text), box(text.closest("figure"))))
      .map((text) => `${text.closest("figure").id}: ${text.textContent}`),
    cutTables: all("table").filter(
      ({ parentElement: frame }) =>
        frame.scrollWidth > frame.clientWidth && getComputedStyle(frame).overflowX !== "auto",
    ).length,
    brokenFlags: all(".flag").flatMap((flag) => (flag.getClientRects().length > 1 ? flag.textContent : [])),
  };
}

// The runs are short, but they have the plan's points.
sampled(test, [
  ["conflict-rate", "--repeat 1 --duration 1s --warmup 0s --clients 1", "fast-path-by-conflict", 0],
  ["client-scaling", "--repeat 1 --duration 500ms --warmup 0s", "throughput-by-clients", 0],
  ["failover", "--repeat 1 --rate 10 --duration 8s", "throughput-over-time,", 2],
  ["partial-connectivity", "--repeat 1 -p omnipaxos,raft,epaxos", "throughput-over-time,", 5],
])("the page of %s is a regular grid at both widths", async (plan, flags, figure, scenarios) => {
  const { code, stderr } = await runCommand(`sweep --plan ${plan} ${flags} --out ${plan}`.split(" "), folder);
  expect(code, `stderr: ${stderr}`).toBe(0);
  for (const [width, columns] of [
    [1280, 2],
    [390, 1],
  ]) {
    const page = await browser().newPage({ viewport: { width, height: 800 } });
    await page.goto(pathToFileURL(join(folder, plan, "report.html")).href);
    const { shown, ...rest } = await page.evaluate(layout);
    expect(shown.length).toBeLessThanOrEqual(5);
    expect(shown).toContainEqual(expect.stringContaining(figure));
    expect(rest).toEqual({
      command: `paxbench sweep --plan ${plan} ${flags}`,
      scenarios,
      pageWidth: width,
      columns,
      widths: 1,
      withoutCaption: 0,
      clipped: [],
      cutTables: 0,
      brokenFlags: [],
    });
    await page.close();
  }
});
