export * from "#src/check/index.ts";
