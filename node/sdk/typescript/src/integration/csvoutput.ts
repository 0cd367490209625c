// The text of a CSV file, for a program or for a spreadsheet.
import { csv } from "@signalbox/sdk";
import { shown } from "./confidential";
import { excerpt } from "./convertpaths";
import { Invalid } from "./errors";
import type { Layout, Output } from "./output";
import type { Data } from "./types";

// The engine needs memory for each character that a greedy quantifier matches, so these patterns have none without a bound.
const callOrLink = /[a-z]\d*?\(|\||![$a-z]/i;
const cellReference = /[-+*/^&(=<>] {0,3}\$?[a-z]{1,3}\$?\d{1,7} {0,3}($|[-+*/^&):=<>%])/i;
const negativeNumber = /^-[.,]?\d{1,40}([.,' \u00a0\u202f]\d{1,40}){0,12}(e[-+]?\d{1,4})?%?$/i;

/** A formula that refers to a cell, or calls a function or program. Negative numbers and phone numbers do not match. */
function isExecuted(text: string): boolean {
  const first = text.trimStart().charAt(0);
  if (first === "=") return true;
  return (first === "+" || first === "-" || first === "@") && (callOrLink.test(text) || cellReference.test(text));
}

/** Everything that a spreadsheet evaluates. Some East Asian versions also accept the full-width signs. */
function isFormula(text: string): boolean {
  const trimmed = text.trim();
  return /^[-=+@＝＋－＠]/.test(trimmed) && trimmed !== "-" && !negativeNumber.test(trimmed);
}

/** Rejects a row that needs an apostrophe in a spreadsheet and none in a program, while the reader is unknown. */
export function checkNoFormula(row: Data, hasOwnHeader: boolean): void {
  for (const name in row) {
    const value: unknown = row[name];
    const formula = typeof value === "string" && isExecuted(value) ? value : hasOwnHeader && isExecuted(name) && name;
    if (formula) throw new Invalid(`${hasOwnHeader ? shown(name) : name}: ${excerpt(formula)} would run as a formula in a spreadsheet; set the file's for to program or spreadsheet`);
  }
}

/** Returns the function that prepares a value for its cell. */
export function csvCellOf({ for: reader }: Output): (value: Data) => unknown {
  const escapes = reader === "spreadsheet";
  return (value) => {
    if (typeof value === "string") return escapes && isFormula(value) ? `'${value}` : value;
    return typeof value === "object" && value !== null ? JSON.stringify(value) : value ?? null;
  };
}

/** Without the mark, a spreadsheet reads Unicode in the code page of its system. The encoder adds it for utf-16. */
function byteOrderMark({ charset = "utf-8", for: reader }: Output): string {
  const name = charset.toLowerCase().replace(/[-_ ]/g, "");
  const isRequested = name === "utf8bom" || name === "utf8sig";
  return isRequested || (reader === "spreadsheet" && /^utf(8|8mb4|16le|16be)$/.test(name)) ? "\ufeff" : "";
}

export function csvLayout(output: Output): Layout {
  const { columns, delimiter = ",", header: hasHeader = true, lineEnd = output.for === "spreadsheet" ? "crlf" : "lf" } = output;
  const cell = csvCellOf(output);
  let names = columns?.map(({ name }) => name);
  return {
    type: "text/csv",
    head: byteOrderMark(output),
    rows(rows, first) {
      const fields = columns === undefined ? [...new Set(rows.flatMap((row) => Object.keys(row)))] : [];
      const header = (names ??= fields);
      const added = fields.find((name) => !header.includes(name));
      if (added !== undefined) throw new Invalid(`the field ${shown(added)} is not in the first records, so the file has no column for it; map the target's fields`);
      const lines = rows.map((row) => header.map((name) => cell(row[name])));
      if (first && hasHeader && header.length > 0) lines.unshift(header.map(cell));
      return csv.format(lines, { delimiter, header: false, crlf: lineEnd === "crlf" });
    },
  };
}
