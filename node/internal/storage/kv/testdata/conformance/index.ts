import { type Ctx, service, ServiceError } from "@signalbox/sdk";

type KV = Ctx["kv"];

/** The result of a step, or the code of its error after "!". */
function outcome(step: () => unknown): unknown {
  try {
    return step() ?? null;
  } catch (error) {
    return error instanceof ServiceError ? `!${error.code}` : `bug: ${String(error)}`;
  }
}

const each = (...steps: (() => unknown)[]): unknown[] => steps.map(outcome);

/** Follows the cursor to the end. Reports the distinct keys, and every page of a wrong size. */
function listing(kv: KV, prefix: string, limit: number): { keys: number; wrong: number[] } {
  const keys = new Set<string>();
  const wrong: number[] = [];
  let after: string | undefined;
  do {
    const page = kv.keys(prefix, { after, limit });
    for (const key of page.keys) keys.add(key);
    after = page.next;
    if (after === undefined ? page.keys.length > limit : page.keys.length !== limit) wrong.push(page.keys.length);
  } while (after !== undefined);
  return { keys: keys.size, wrong };
}

function fill(kv: KV, prefix: string, count: number): void {
  for (let i = 0; i < count; i++) kv.set(prefix + i, i);
}

/** Waits until a key has expired. The deadline of the call or test bounds it. */
function expired(kv: KV, key: string): true {
  while (outcome(() => kv.get(key)) !== null || kv.keys(key).keys.includes(key));
  return true;
}

const max = 9223372036854775807n;
const numbers = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

/** Each case gets a key prefix of its own, and has the result that every implementation must give. */
const cases: { [name: string]: [run: (kv: KV, k: string) => unknown, want: unknown] } = {
  "values round-trip": [
    (kv, k) => [null, false, "", "ż 😀 \0", 1.5, 12345678901234567890n, [], { a: [{}] }].map((v) => kv.set(k, v) && kv.get(k)),
    [null, false, "", "ż 😀 \0", 1.5, 12345678901234567890n, [], { a: [{}] }],
  ],
  "missing keys": [
    (kv, k) => [kv.get(k), kv.list(k).pop(), kv.list(k).shift(), kv.hash(k).get("f")].map((v) => v === undefined)
      .concat([kv.delete(k), kv.expire(k), kv.expire(k, "1h"), kv.hash(k).delete("f")]),
    [true, true, true, true, false, false, false, false],
  ],
  "reads create nothing": [(kv, k) => [kv.list(k).range(), kv.list(k).length(), kv.hash(k).all(), kv.list(k).trim(0) ?? null, kv.keys(k)], [[], 0, {}, null, { keys: [] }]],
  "set if absent": [
    (kv, k) => [kv.set(k, null, { absent: true }), kv.set(k, 2, { absent: true }), kv.get(k), kv.list(`${k}l`).push(1), kv.set(`${k}l`, 1, { absent: true })],
    [true, false, null, 1, false],
  ],
  "compare and set": [
    (kv, k) => each(() => kv.set(k, 1, { was: 0 }), () => kv.set(k, { a: 1, b: 2 }), () => kv.set(k, null, { was: { b: 2, a: 1 } }), () => kv.set(k, 3, { was: 1 }),
      () => kv.set(k, 4, { was: null }), () => kv.set(k, 5, { was: 4, absent: true }), () => kv.get(k)),
    [false, true, true, false, true, "!invalid_arguments", 4],
  ],
  "update": [(kv, k) => [kv.update<number>(k, (n = 0) => n + 1), kv.update<number>(k, (n = 0) => n + 1), kv.get(k)], [1, 2, 2]],
  "set replaces any type": [(kv, k) => [kv.list(k).push(1), kv.set(k, 2), kv.get(k)], [1, true, 2]],
  "wrong types": [
    (kv, k) => {
      kv.set(`${k}v`, 1);
      kv.list(`${k}l`).push(1);
      kv.hash(`${k}h`).set({ f: 1 });
      return [...new Set(each(() => kv.get(`${k}l`), () => kv.increment(`${k}h`), () => kv.increment(`${k}l`, 1, { expires: "1h" }), () => kv.set(`${k}l`, 1, { was: 1 }),
        () => kv.list(`${k}v`).push(1), () => kv.list(`${k}h`).range(), () => kv.list(`${k}v`).length(), () => kv.list(`${k}h`).pop(), () => kv.list(`${k}v`).trim(0),
        () => kv.hash(`${k}l`).all(), () => kv.hash(`${k}v`).get("f"), () => kv.hash(`${k}l`).set({ f: 1 }), () => kv.hash(`${k}v`).increment("f"), () => kv.hash(`${k}l`).delete("f")))];
    },
    ["!kv.type"],
  ],
  "counters": [
    (kv, k) => [kv.increment(k), kv.increment(k, 0), kv.increment(k, -3), kv.increment(k, max, { expires: "1h" }), kv.get(k), kv.hash(`${k}h`).increment("f", max)],
    [1, 1, -2, max - 2n, max - 2n, max],
  ],
  "counters need integers": [
    (kv, k) => ["1", 1.5, null, max + 1n].map((v) => {
      kv.set(k, v);
      kv.hash(`${k}h`).set({ f: v });
      return each(() => kv.increment(k, -1), () => kv.increment(k, -1, { expires: "1h" }), () => kv.hash(`${k}h`).increment("f", -1)).join();
    }),
    numbers(4).map(() => "!kv.number,!kv.number,!kv.number"),
  ],
  "counters do not overflow": [
    (kv, k) => [[max, 1], [-max - 1n, -1]].map(([edge, by]) => {
      kv.set(k, edge);
      return each(() => kv.increment(k, by), () => kv.increment(k, by, { expires: "1h" }), () => kv.get(k));
    }),
    [["!kv.number", "!kv.number", max], ["!kv.number", "!kv.number", -max - 1n]],
  ],
  "hash counters do not overflow": [
    (kv, k) => [[max, 1], [-max - 1n, -1]].map(([edge, by]) => {
      kv.hash(k).set({ f: edge });
      return each(() => kv.hash(k).increment("f", by), () => kv.hash(k).get("f"));
    }),
    [["!kv.number", max], ["!kv.number", -max - 1n]],
  ],
  "increments are 64-bit integers": [
    (kv, k) => each(() => kv.increment(k, 0.5), () => kv.increment(k, max + 1n), () => kv.hash(k).increment("f", 0.5), () => kv.keys(k).keys),
    ["!invalid_arguments", "!invalid_arguments", "!invalid_arguments", []],
  ],
  "keys expire": [
    (kv, k) => {
      kv.set(`${k}v`, 1, { expires: "1ms" });
      kv.increment(`${k}n`, 1, { expires: "1ms" });
      kv.list(`${k}l`).push(1);
      kv.expire(`${k}l`, "1ms");
      return [["v", "n", "l"].every((name) => expired(kv, k + name)), kv.get(`${k}v`) === undefined, kv.increment(`${k}n`), kv.list(`${k}l`).length()];
    },
    [true, true, 1, 0],
  ],
  "only a new counter gets a lifetime": [
    (kv, k) => {
      kv.increment(`${k}n`);
      kv.increment(`${k}n`, 1, { expires: "1ms" });
      kv.set(`${k}clock`, 1, { expires: "5ms" });
      return [expired(kv, `${k}clock`), kv.get(`${k}n`), kv.expire(`${k}n`, "1h"), kv.expire(`${k}n`)];
    },
    [true, 2, true, true],
  ],
  "update retains the lifetime": [
    (kv, k) => {
      // The key may expire before the update; then it starts again with a longer lifetime.
      let ms = 20;
      do kv.set(k, 1, { expires: `${ms *= 2}ms` }); while (kv.update<number>(k, (n = 0) => n + 1) !== 2);
      kv.set(`${k}clock`, 1, { expires: `${ms + 2}ms` });
      return [expired(kv, `${k}clock`), kv.get(k) === undefined];
    },
    [true, true],
  ],
  "invalid lifetimes": [
    (kv, k) => ["soon", "0", "0s", "1us", "-1s"].map((expires) => {
      kv.set(k, 1);
      return each(() => kv.set(k, 2, { expires }), () => kv.set(k, 2, { expires, absent: true }), () => kv.increment(k, 1, { expires }), () => kv.expire(`${k}none`, expires), () => kv.get(k)).join();
    }),
    numbers(5).map(() => "!invalid_arguments,!invalid_arguments,!invalid_arguments,!invalid_arguments,1"),
  ],
  "lists": [
    (kv, k) => {
      const l = kv.list(k);
      return [l.push(3, null), l.unshift(1, 2), l.range(), l.shift(), l.pop(), l.length(), l.pop(), l.pop(), kv.keys(k).keys];
    },
    [2, 4, [1, 2, 3, null], 1, null, 2, 3, 2, []],
  ],
  "list ranges": [
    (kv, k) => {
      kv.list(k).push(0, 1, 2);
      return [[1, 1], [-2, -1], [-9, 9], [2, 1], [3, 9], [0, -3], [0, -5], [-9, -5]].map(([from, to]) => kv.list(k).range(from, to));
    },
    [[1], [1, 2], [0, 1, 2], [], [], [0], [], []],
  ],
  "list trims": [
    (kv, k) => [[1, -1], [-9, 0], [2, 1], [0, -5]].map(([from, to], i) => {
      kv.list(k + i).push(0, 1, 2);
      kv.list(k + i).trim(from!, to);
      return [kv.list(k + i).range(), kv.delete(k + i)];
    }),
    [[[1, 2], true], [[0], true], [[], false], [[], false]],
  ],
  "hashes": [
    (kv, k) => {
      const h = kv.hash(k);
      h.set({ a: 1, "": null });
      h.set({ a: [2] });
      return [h.get("a"), h.get(""), Object.keys(h.all()).toSorted(), h.delete("a"), h.delete("a"), h.delete(""), kv.keys(k).keys];
    },
    [[2], null, ["", "a"], true, false, true, []],
  ],
  "invalid keys": [
    (kv) => ["", ".", "..", "a\nb", "\u0085", "ż".repeat(251)].map((key) => each(() => kv.get(key), () => kv.set(key, 1), () => kv.list(key).push(1), () => kv.hash(key).all()).join()),
    numbers(6).map(() => "!kv.key,!kv.key,!kv.key,!kv.key"),
  ],
  "limits": [
    (kv, k) => each(() => kv.hash(k).set({ a: 1, ["f".repeat(501)]: 1 }), () => kv.list(k).push(), () => kv.list(k).push(...numbers(1001)), () => kv.hash(k).set({}),
      () => kv.set(k, undefined), () => kv.keys(k, { limit: 1001 }), () => kv.keys(k, { limit: -1 }), () => kv.keys(k).keys, () => kv.list(k).push(...numbers(1000)),
      () => kv.set(k.padEnd(500, "k"), 1)),
    ["!kv.key", ...numbers(6).map(() => "!invalid_arguments"), [], 1000, true],
  ],
  "values are limited in bytes": [(kv, k) => each(() => kv.list(k).push(1, "€".repeat(2 ** 20 / 3 + 1)), () => kv.keys(k).keys), ["!too_large", []]],
  "prefixes are literal": [
    (kv, k) => {
      const names = ["a*", "a?", "a[b]", "a\\", "a{b}", "ab"];
      for (const name of names) kv.set(k + name, 1);
      return names.map((name) => kv.keys(k + name).keys.map((key) => key.slice(k.length)));
    },
    [["a*"], ["a?"], ["a[b]"], ["a\\"], ["a{b}"], ["ab"]],
  ],
  "a few keys among many fit one page": [
    (kv, k) => {
      fill(kv, `${k}other`, 30);
      fill(kv, `${k}rare`, 3);
      return [kv.keys(`${k}rare`, { limit: 4 }).keys.map((key) => key.slice(k.length)), kv.keys(`${k}rare`, { limit: 4 }).next === undefined];
    },
    [["rare0", "rare1", "rare2"], true],
  ],
  "pages are full and never too long": [
    (kv, k) => {
      fill(kv, k, 102);
      return [listing(kv, `${k}1`, 1), listing(kv, `${k}1`, 4), listing(kv, k, 51), listing(kv, k, 1000), kv.keys(k).keys.length, kv.keys(k, { limit: 0 }).keys.length];
    },
    [...[13, 13, 102, 102].map((keys) => ({ keys, wrong: [] })), 100, 100],
  ],
  "deleting listed keys skips none": [
    (kv, k) => {
      fill(kv, k, 20);
      let after: string | undefined;
      do {
        const page = kv.keys(k, { after, limit: 3 });
        for (const key of page.keys) kv.delete(key);
        after = page.next;
      } while (after !== undefined);
      return kv.keys(k).keys;
    },
    [],
  ],
};

/** Runs the cases and describes those that fail. */
export const conformance = service({
  name: "conformance",
  handle: ({ kv }) => Object.entries(cases).flatMap(([name, [run, want]]) => {
    const got = JSON.stringify(outcome(() => run(kv, `${name}/`)));
    return got === JSON.stringify(want) ? [] : [`${name}: got ${got.slice(0, 500)}, want ${JSON.stringify(want)}`];
  }),
});
