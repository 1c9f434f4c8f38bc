/** The settings of glibc's allocator for the process of a node. Other C libraries ignore them, and `--set tuning=off` leaves them out. */
import { mebibyte } from "../../../sdk/core/option.ts";

/**
 * A garbage collection frees all buffers that sockets have read since the last one. By default glibc then returns their memory to
 * the kernel, and the next reads pay a page fault for each 4 KiB. With these it keeps the memory. Huge pages would save 3 % more,
 * but they can double the p99 with long values.
 */
const settings = { mmap_threshold: 32 * mebibyte, trim_threshold: 256 * mebibyte };

export const allocatorVariables = {
  GLIBC_TUNABLES: Object.entries(settings)
    .map(([name, value]) => `glibc.malloc.${name}=${value}`)
    .join(":"),
};
