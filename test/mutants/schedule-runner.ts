/**
 * Runs single tests without starting vitest, which costs many times as much as a schedule. The test files get this module
 * in place of "vitest". It has the real `expect`, and only as much of the rest as the files with schedules use.
 */
import { registerHooks } from "node:module";
import { format } from "node:util";
import type { Schedule } from "./mutant.ts";

export * from "vitest";

type Body = (...args: unknown[]) => unknown;

const newSuite = (title: string, isWide = false) => ({ title, isWide, before: [] as Body[], after: [] as Body[] });
let file = "";
/** These are the suites that are being declared, from the file inwards. */
let suites = [newSuite("")];
/** The body of a suite may be asynchronous, so these run one at a time once the file has loaded. */
const undeclared: { suites: typeof suites; body: Body }[] = [];
const tests: { file: string; name: string; isWide: boolean; suites: typeof suites; body: Body }[] = [];

const titleOf = (template: string, args: unknown[]): string =>
  format(template, ...args.slice(0, template.match(/%[sdifjo]/g)?.length ?? 0)).replace(/\$(\w+)/g, (_, key: string) =>
    String((args[0] as Record<string, unknown>)[key]),
  );

/** The body comes after any options. A schedule is run by its name, whatever its kind. */
const bodyIn = (args: unknown[]) => args.find((arg) => typeof arg === "function") as Body;
const isWideIn = ([options]: unknown[]): boolean => (options as { tags?: string[] }).tags?.includes("wide") ?? false;

const withEach = (declare: (title: string, body: Body, isWide: boolean) => void) =>
  Object.assign((title: string, ...rest: unknown[]) => declare(title, bodyIn(rest), isWideIn(rest)), {
    each:
      (rows: readonly unknown[]) =>
      (template: string, ...rest: unknown[]) => {
        for (const args of rows.every(Array.isArray) ? rows : rows.map((row) => [row]))
          declare(titleOf(template, args), () => bodyIn(rest)(...args), isWideIn(rest));
      },
  });

export const describe = withEach((title, body, isWide) => {
  undeclared.push({ suites: [...suites, newSuite(title, isWide)], body });
});

export const test = withEach((title, body, isWide) => {
  const name = [...suites.map((suite) => suite.title), title].join(" ");
  tests.push({ file, name, isWide: isWide || suites.some((suite) => suite.isWide), suites, body });
});

export const beforeEach = (hook: Body): number => suites.at(-1)!.before.push(hook);
export const afterEach = (hook: Body): number => suites.at(-1)!.after.push(hook);
// Each test runs as if it were the only one of its file.
export { afterEach as afterAll, beforeEach as beforeAll };

/**
 * Returns a line for each named test that fails. An error outside a test's body is thrown, so it never counts as one. With
 * `onlyFinds`, it runs none of them.
 */
export const failuresOf = async (schedules: readonly Schedule[], onlyFinds = false): Promise<string[]> => {
  await import("../equality.ts");
  registerHooks({
    resolve: (specifier, context, next) => next(specifier === "vitest" ? import.meta.url : specifier, context),
  });
  const failures: string[] = [];
  for (const schedule of schedules) {
    file = schedule.file;
    suites = [newSuite(file)];
    await import(`../../${file}`);
    for (let next = undeclared.shift(); next !== undefined; next = undeclared.shift()) {
      suites = next.suites;
      await next.body();
    }
    // There may be one for each protocol. A wide one does not count, because most commits would not meet it.
    const named = tests.filter((each) => each.file === file && !each.isWide && each.name.endsWith(schedule.test));
    if (named.length === 0)
      throw new Error(`${file} has no test that is not wide and whose name ends in "${schedule.test}"`);
    for (const each of onlyFinds ? [] : named) {
      for (const hook of each.suites.flatMap(({ before }) => before)) await hook();
      try {
        await each.body();
      } catch (error) {
        failures.push(`${each.name}: ${String(error)}`);
      }
      for (const hook of each.suites.flatMap(({ after }) => after).toReversed()) await hook();
    }
  }
  return failures;
};
