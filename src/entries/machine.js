export * from "#src/cluster/machines/user/index.ts";
