/** The two-column document that shows how to include the figures and tables, and how they look in print. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { specEnding } from "../figures/spec-file.ts";

const head = String.raw`% Written by paxbench report --paper, which replaces this file and those that it includes.
% Compile it with: pdflatex sample
\documentclass[10pt,twocolumn]{article}
\usepackage[letterpaper,textwidth=7in,textheight=9.25in,columnsep=0.33in]{geometry}
\usepackage{graphicx}
\usepackage{booktabs}
\usepackage[font=small]{caption}
% Captions have many names and numbers, which LaTeX cannot hyphenate.
\sloppy
% There is no text between the floats, so they all wait for their pages.
\extrafloats{200}
\begin{document}

\section*{Figures and tables}
This document includes every figure and table in its folder. The text is set in 10~pt, in columns of 3.33~in.
To use a figure in your paper, copy its PDF, its caption file and its lines in \texttt{sample.tex}.
Figures need the package \texttt{graphicx}, and tables need \texttt{booktabs}.
`;

const figureOf = (name: string): string => String.raw`
\begin{figure}[htp]
  \centering
  \includegraphics[width=\columnwidth]{${name}.pdf}
  \input{${name}-caption.tex}
\end{figure}
`;

export function sampleOf(figures: readonly string[], tables: readonly string[]): string {
  return [
    head,
    ...flushed(figures.map(figureOf), 40),
    ...flushed(
      tables.map((name) => `\\input{${name}.tex}\n`),
      12,
    ),
    "\n\\end{document}\n",
  ].join("");
}

/** LaTeX can hold only so many floats, so it is told to print them after every `count` items, and after the last. */
const flushed = (items: readonly string[], count: number): string[] =>
  items.map((item, i) => ((i + 1) % count === 0 || i === items.length - 1 ? `${item}\n\\clearpage\n` : item));

/** Returns the files that the sample document of the report in `folder` includes, and the specifications of its figures. */
export async function paperFilesIn(folder: string): Promise<string[]> {
  const sample = await readFile(join(folder, "paper", "sample.tex"), "utf8").catch(() => "");
  if (!sample.startsWith(head.slice(0, head.indexOf(",")))) return [];
  const included = Array.from(sample.matchAll(/\{([A-Za-z\d-]+\.(?:pdf|tex))\}/g), ([, file]) => file!);
  return included.flatMap((file) => (file.endsWith(".pdf") ? [file, file.replace(/\.pdf$/, specEnding)] : file));
}
