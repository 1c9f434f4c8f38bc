import type { RunnerTask } from "vitest";
import { DefaultReporter, type TestModule } from "vitest/node";

/**
 * Reports as usual, but without the tests of other kinds. Vitest would count them as skipped, which readers take for disabled. They
 * are recognized by their tags, so a skipped test of this kind still shows.
 */
export class WithoutOtherKinds extends DefaultReporter {
  readonly #isOwn: (tags: readonly string[]) => boolean;
  readonly #emptied = new Set<string>();

  constructor(isOwn: (tags: readonly string[]) => boolean) {
    super();
    this.#isOwn = isOwn;
  }

  override onTestModuleCollected(module: TestModule): void {
    if (!this.#prune(module.task)) this.#emptied.add(module.moduleId);
    super.onTestModuleCollected(module);
  }

  protected override printTestModule(module: TestModule): void {
    if (this.#isShown(module)) super.printTestModule(module);
  }

  override onTestRunEnd(modules: readonly TestModule[], ...rest): void {
    super.onTestRunEnd(
      modules.filter((module) => this.#isShown(module)),
      ...rest,
    );
  }

  #isShown(module: TestModule): boolean {
    return !this.#emptied.has(module.moduleId) || module.state() === "failed";
  }

  /** Returns false if nothing is left of the task. */
  #prune(task: RunnerTask): boolean {
    if (task.type !== "suite") return task.mode !== "skip" || this.#isOwn(task.tags ?? []);
    const { length } = task.tasks;
    task.tasks = task.tasks.filter((child) => this.#prune(child));
    return task.tasks.length > 0 || length === 0;
  }
}
