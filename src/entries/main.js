export * from "#src/cli/main.ts";
