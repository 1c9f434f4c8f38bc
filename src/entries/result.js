export * from "#src/bench/result/result.ts";
