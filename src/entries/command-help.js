export { default } from "#src/cli/command-help.ts";
