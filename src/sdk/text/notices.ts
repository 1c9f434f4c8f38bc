/**
 * Notices tell the user how ambiguous input was interpreted. The command line prints them; threads and tests need not
 * listen.
 */
let listener: ((notice: string) => void) | null = null;
let silenced = 0;
const reported = new Set<string>();

export const onNotice = (listen: (notice: string) => void): void => {
  listener = listen;
  reported.clear();
};

/** Reports each text only once, because a sweep reads a file for each of its points. */
export const notice = (text: string): void => {
  if (silenced > 0 || reported.has(text)) return;
  reported.add(text);
  listener?.(text);
};

/** Discards the notices of a command that is only tried, because they would be about something that does not run. */
export const withoutNotices = <T>(action: () => Promise<T>): Promise<T> => {
  silenced++;
  return action().finally(() => silenced--);
};
