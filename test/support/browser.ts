/** Starts Chromium, which has to be on the PATH. */
import { execFileSync } from "node:child_process";
import { type Browser, chromium } from "playwright-core";
import { afterAll, beforeAll } from "vitest";

/** The tests of a file share one browser, which the returned function gives them. */
export function browserOfFile(): () => Browser {
  let browser: Browser;
  beforeAll(async () => {
    const path = execFileSync("sh", ["-c", "command -v chromium || command -v chromium-browser"], { encoding: "utf8" });
    browser = await chromium.launch({ executablePath: path.trim() });
  });
  afterAll(() => browser.close());
  return () => browser;
}
