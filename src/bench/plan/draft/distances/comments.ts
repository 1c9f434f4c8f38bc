/** Finds the comments of JSON or YAML that are attached to the delays: a comment belongs to the field beside or below it. */
import type { Document } from "../../../../sdk/text/document.ts";
import type { Measured } from "./measured.ts";

const commentOrString = /"[^"\n]*"|(?<![^\s,{[])((?:#|\/\/).*|\/\*[^]{0,1000}?\*\/)/g;
const hasNumber = (code: string): boolean => /[:\s[]\d/.test(code);

/** Returns the offset and the line of what a comment belongs to. `code` is the text with spaces in place of comments. */
const ownerOf = (text: string, code: string, index: number) => {
  const [before, after] = [code.slice(Math.max(0, index - 2000), index), code.slice(index, index + 20_000)];
  const [left, gap] = [before.split("\n").at(-1)!, /^[^\p{L}\d]*/u.exec(after)![0]];
  const isApart = /\n\s*\n/.test(text.slice(index, index + gap.length));
  // A comment continues what is above it if it is indented further than the next field, or if only that is apart.
  const follows = isApart && !/\n\s*\n/.test(text.slice(index - before.length + before.trimEnd().length, index));
  const isBehind = left.trim() !== "" || follows || left.length > gap.split("\n").at(-1)!.length;
  if (isBehind && /\w/.test(before)) return { at: index, line: left, isAbove: false, isApart };
  const line = after.slice(gap.length).split("\n", 1)[0]!;
  return { at: index + gap.length, line, isAbove: true, isApart: isApart || /[{-]/.test(gap) };
};

/** Reads the comments of a document whose delays `measured` has taken. `text` is the source of the document. */
export const readComments = (text: string, { content, locationOf }: Document, measured: Measured): void => {
  const { holder, meaning, sites } = measured;
  const code = text.replaceAll(commentOrString, (all, comment?: string) => comment?.replaceAll(/./g, " ") ?? all);
  if (code === text) return;
  const startOf = (name: string | undefined): number => {
    if (name === undefined) return code.length + 1;
    const [line = 1, column = 1] = locationOf([name]).split(":").slice(-2).map(Number);
    return code.lastIndexOf(name, code.split("\n", line - 1).join("\n").length + column - 1);
  };
  const [names, first] = [Object.keys(content as object), code.search(/[\p{L}\d]/u)];
  const own = holder.field === undefined ? [] : names.slice(names.indexOf(holder.field));
  const [start, end] = [own.length === 0 ? first : startOf(own[0]), startOf(own[1])];
  const beginsWithSetting = start > first && hasNumber(code.slice(first, startOf(names[1])));
  const isRow = (line: string): boolean => {
    const keys = Array.from(line.matchAll(/([\p{L}\d][^"',:{]*)["']?:/gu), ([, key]) => key!);
    return keys.length === 0 || keys.some((key) => key === holder.column || sites.includes(key));
  };
  for (const { 1: comment, index } of text.matchAll(commentOrString)) {
    if (comment === undefined) continue;
    const { at, line, isAbove, isApart } = ownerOf(text, code, index);
    // A line that was commented out is a field of its own. Only one such as `# unit: us` may be meant as a remark.
    const isAlone = isAbove || line.trim() === "";
    if (isAlone && /^\W*[\w-]+"?:\s+[\d[{]/.test(comment)) continue;
    const isDisabled = isAlone && /^\W*[a-z][\w-]*"?:\s+\S+\s*$/.test(comment);
    if (at >= start && at < end) {
      // A comment on the field's name or first row is about all rows. One on a later row may be about that alone.
      const above = code.slice(start, Math.min(at, start + 2000)).match(/\S.*\n/g) ?? [];
      const isFirst = !above.some((each) => isRow(each) && hasNumber(each));
      if (above.length === 0 || (isFirst && (isRow(line) || (isAbove && above.length === 1))))
        meaning.read(comment, isDisabled ? "aside" : "title");
      else if (isRow(line) && !isDisabled) meaning.read(comment, "aside");
    } else if (index < first && !isDisabled) {
      // A sentence at the top may be the title of the whole file.
      const mayBeTitle = isApart || (!beginsWithSetting && (/\w\W+\w+\W+\w/.test(comment) || line.includes(sites[0]!)));
      meaning.read(comment, mayBeTitle ? "aside" : "elsewhere");
    }
  }
};
