// What the text of a SQL statement shows.

/** Comments, literals and quoted names. */
const ignored = /--[^\n]*|\/\*[^]*?\*\/|'[^']*'|"[^"]*"|`[^`]*`/g;
const queryStart = /^[\s(]*(select|with|values|table)\b/i;
const locksRows = /\bfor\s+(no\s+key\s+)?update\b/gi;
const writeKeyword = /\b(insert|update|delete|merge|into|exec|execute)\b/i;
/** The words of the casts that the generator writes. */
const conversionWords = /\b(select|from|case|when|then|else|end|cast|as|concat|convert_to|money|numeric|unsigned|v)\b/gi;

const codeOf = (sql: string): string => sql.replace(ignored, " ").replace(locksRows, " ");

/** Reports whether a statement is a query, as opposed to a call of a procedure, for example. */
export const isQuery = (sql: string): boolean => queryStart.test(codeOf(sql));

/** Reports whether a statement itself writes. It says nothing about the functions that it calls. */
export const changesRows = (sql: string): boolean => writeKeyword.test(codeOf(sql));

/** Reports whether the body of a procedure ends its transaction. */
export const endsTransaction = (sql: string): boolean => /\b(commit|rollback)\b/i.test(codeOf(sql));

/** Reports whether a column's cast certainly depends on nothing but its value. An edited one may read the table. */
export const onlyConverts = (cast: string): boolean => !/["`]/.test(cast) && !/[^\s(),<>?]/.test(codeOf(cast).replace(conversionWords, " "));

/** Reports whether a name occurs as a whole word, in any case. */
export function mentions(sql: string, name: string): boolean {
  const literal = name.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  return new RegExp(`(^|\\W)${literal}(\\W|$)`, "i").test(sql);
}
