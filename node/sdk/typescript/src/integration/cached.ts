const maxCached = 20_000;

/** Caches the results of a pure function for numbers and short strings. */
export function cached<K, V>(compute: (key: K) => V): (key: K) => V {
  let results: Record<string, V> = Object.create(null);
  let size = 0;
  return (key) => {
    if (typeof key === "string" ? key.length > 64 : typeof key !== "number") return compute(key);
    const known = results[key as string];
    if (known !== undefined) return known;
    const result = compute(key);
    if (result === undefined) return result;
    if (++size > maxCached) [results, size] = [Object.create(null), 1];
    return (results[key as string] = result);
  };
}
