export { default } from "#src/cli/commands/index.ts";
