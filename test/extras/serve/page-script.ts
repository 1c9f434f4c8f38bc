import { registerHooks } from "node:module";
import { vi } from "vitest";

/** Loads a script of the dashboard, with the libraries that the service provides under the page's own path. */
export const loadScript = (file: string) => {
  const libraries = { "./htm.js": "htm", "./preact.js": "preact", "./uplot.js": "uplot" };
  const hooks = registerHooks({ resolve: (name, context, next) => next(libraries[name] ?? name, context) });
  vi.stubGlobal("sessionStorage", { getItem: () => null });
  return import(`../../../src/extras/serve/page/${file}`).finally(() => hooks.deregister());
};
