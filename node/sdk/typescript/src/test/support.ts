import { parseExact } from "../number";

/** Copies a value through JSON, as passing it to the node does. */
export const copy = (value: unknown): any => parseExact(JSON.stringify(value ?? null));

/** Fails a test that lacks a fake, and says how to add it. */
export function missing(what: string, how: string): never {
  throw new Error(`the context has no fake for ${what}; add one with fakeCtx({ ${how} })`);
}
