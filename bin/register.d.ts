// This module only registers hooks. Without this file, building the declarations would write one here.
// oxlint-disable-next-line unicorn/require-module-specifiers -- it makes the file a module
export {};
