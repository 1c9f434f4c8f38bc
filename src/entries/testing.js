export * from "#src/extras/testing/index.ts";
