import type { Data } from "./types";

/**
 * Returns the results of a record for the mode replace, if its rows can have different keys. Each of `keys` has a result
 * even without rows. A record with neither has an empty key, which its table rejects.
 */
export function rowsByKey(rows: Data[], columns: readonly string[], keys: Data[] = []): { key: Data; rows: Data[] }[] {
  const results = new Map<string, { key: Data; rows: Data[] }>();
  const resultOf = (row: Data): { rows: Data[] } => {
    const key = Object.fromEntries(columns.map((name) => [name, row[name] ?? null]));
    const id = JSON.stringify(key);
    if (!results.has(id)) results.set(id, { key, rows: [] });
    return results.get(id)!;
  };
  for (const key of keys) resultOf(key);
  for (const row of rows) resultOf(row).rows.push(row);
  if (results.size === 0) resultOf({});
  return [...results.values()];
}
