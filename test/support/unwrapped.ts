/** Tests look for whole sentences and rows, so they format text for an endless line unless they set a width. */
process.stdout.columns = Infinity;
