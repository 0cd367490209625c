// Unsaved edits. They outlive a crash, a sign-out and an update, but never with a secret in them.
import * as z from 'zod/mini'
import { readJSON } from '../../api/json'
import { getAt, isObject, setAt } from '../../api/pointer'
import type { Field } from '../../shared/form/model'
import { embedsSecret, isExternal, withoutSecrets } from '../../shared/form/secrets'
import { keysOf, read, write } from '../../shared/ui/store'
import { isSecretRef, same } from '../../shared/values/diff'

/** Drafts without this format were written by a release that could store a secret in them. */
const format = 2

const shape = z.nullable(z.object({ format: z.optional(z.number()), name: z.optional(z.string()), spec: z.record(z.string(), z.unknown()), base: z.record(z.string(), z.unknown()), version: z.number(), at: z.string() }))
export type Draft = z.infer<typeof shape>

const key = (cluster: string, kind: string, name: string) => `draft.${cluster}/${kind}/${name}`

export function readDraft(cluster: string, kind: string, name: string): Draft {
  return read(key(cluster, kind, name), shape, null)
}

/** Keeps a draft, or forgets it when it says what is stored. Returns false if a part of the edit is not in the draft. */
export function keepDraft(place: [cluster: string, kind: string, name: string], fields: Field[], draft: { name?: string; spec: unknown; base: unknown; version: number }): boolean {
  const spec = withoutEmbedded(withoutSecrets(fields, known(fields, draft.spec), draft.base), draft.base)
  const unchanged = same(spec, draft.base)
  const written = write(key(...place), unchanged ? undefined : { ...draft, format, spec, at: new Date().toISOString() })
  return (written || unchanged) && same(spec, draft.spec)
}

export function forgetDraft(cluster: string, kind: string, name: string): void {
  write(key(cluster, kind, name), undefined)
}

/** Removes the drafts of all clusters in which an earlier release may have stored a secret. */
export function removeUnsafeDrafts(): void {
  for (const name of keysOf('draft.')) {
    const draft = read(name, shape, null)
    if (!draft || (draft.format === undefined && changedValues(draft.spec, draft.base, mayBeSecret).length > 0)) write(name, undefined)
  }
}

/** Without a schema, a secret is recognized as a reference or ciphertext that the user has typed. */
const mayBeSecret = (value: unknown) => (isSecretRef(value) ? !isExternal(value.ref) : embedsSecret(value) || (typeof value === 'string' && /^(secret:)?sealed:/.test(value)))

/** The paths of the values that differ from base and match. */
function changedValues(value: unknown, base: unknown, matches: (value: unknown) => boolean, at: string[] = []): string[][] {
  if (same(value, base)) return []
  if (matches(value)) return [at]
  if (value === null || typeof value !== 'object') return []
  return Object.entries(value).flatMap(([name, one]) => changedValues(one, getAt(base, [name]), matches, [...at, name]))
}

const withoutEmbedded = (spec: unknown, base: unknown) => changedValues(spec, base, embedsSecret).reduceRight((out, at) => setAt(out, at, getAt(base, at)), spec)

/** A spec without what no field knows: it may be a secret under a mistyped name. */
function known(fields: Field[], spec: unknown): unknown {
  if (!isObject(spec)) return spec
  return Object.fromEntries(Object.entries(spec).flatMap(([name, value]) => {
    const field = fields.find((one) => one.name === name)
    if (!field) return []
    const inner = field.item?.fields
    return [[name, field.fields ? known(field.fields, value) : inner && Array.isArray(value) ? value.map((one) => known(inner, one)) : value]]
  }))
}

/** Names of the definitions of a kind that have a draft; an empty one is a new definition. */
export function draftsOf(cluster: string, kind: string): string[] {
  const start = key(cluster, kind, '')
  return keysOf(start).map((one) => one.slice(start.length)).sort()
}

/** The start of a new definition from the JSON {name, spec} in a URL; undefined if it is malformed. */
export function presetOf(text: string, initial: object = {}): { name: string; spec: unknown } | undefined {
  try {
    const preset = readJSON(text)
    return isObject(preset) && isObject(preset.spec) ? { name: typeof preset.name === 'string' ? preset.name : '', spec: { ...initial, ...preset.spec } } : undefined
  } catch {
    return undefined
  }
}
