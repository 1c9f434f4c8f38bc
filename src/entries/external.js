export * from "#src/hosts/external/index.ts";
