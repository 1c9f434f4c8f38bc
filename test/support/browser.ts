/** Starts Chromium, which has to be on the PATH. */
import { execFileSync } from "node:child_process";
import { type Browser, chromium } from "playwright-core";
import { afterAll, beforeAll } from "vitest";

/** The headless shell renders with the same engine as the whole browser, and takes less CPU time. */
const programs = ["chromium-headless-shell", "chromium", "chromium-browser"];

/** The tests of a file share one browser, which the returned function gives them. */
export function browserOfFile(): () => Browser {
  let browser: Browser;
  beforeAll(async () => {
    const search = programs.map((name) => `command -v ${name}`).join(" || ");
    const path = execFileSync("sh", ["-c", search], { encoding: "utf8" });
    browser = await chromium.launch({ executablePath: path.trim() });
  });
  afterAll(() => browser.close());
  return () => browser;
}
