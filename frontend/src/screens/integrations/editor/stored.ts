// Stores drafts of integrations on this machine, without samples, values from them and secrets. Any typed value can be
// a password, so only the window's session storage has those.
import * as z from 'zod/mini'
import { isObject } from '../../../api/pointer'
import type { Cluster, IntegrationModel, IntegrationOpened } from '../../../api/types'
import { embedsSecret, isAuthorization } from '../../../shared/form/secrets'
import { keysOf, read, write } from '../../../shared/ui/store'
import type { Draft } from './draft'

/** Stands in for a value that was not stored. The integration cannot be saved while it contains one. */
export const withheld = '•••'

const object = z.record(z.string(), z.unknown())
/** A model from the server has no empty lists. */
const modelShape = z.looseObject({ name: z.string(), source: object, steps: z.nullish(z.array(object)), targets: z.nullish(z.array(object)) })
const shape = z.nullable(z.object({
  model: modelShape,
  definitions: z.array(z.object({ kind: z.string(), name: z.string(), spec: object })),
  renames: z.array(z.object({ from: z.string(), to: z.string() })),
  records: z.optional(z.object({ list: z.string() })),
  /** The version of the saved integration on which the draft is based. */
  base: z.optional(z.string()),
  /** The model of that version. Its sample is only a marker. */
  original: z.optional(object),
  /** The model has the sample of the saved integration. */
  savedSample: z.boolean(),
  keysChosen: z.boolean(),
  at: z.string(),
}))

const prefix = 'integration.'

/** The model with its typed values. It belongs to the stored draft that has the same time. */
const sessionShape = z.object({ model: modelShape, at: z.string() })
const sessionKey = (id: string): string => `signalbox.${prefix}${id}`

function writeSession(id: string, value: unknown): void {
  try {
    sessionStorage.removeItem(sessionKey(id))
    if (value !== undefined) sessionStorage.setItem(sessionKey(id), JSON.stringify(value))
  } catch {
    // The stored draft has markers instead, and closing asks first.
  }
}

function readSession(id: string): z.infer<typeof sessionShape> | undefined {
  try {
    return sessionShape.safeParse(JSON.parse(sessionStorage.getItem(sessionKey(id)) ?? 'null')).data
  } catch {
    return undefined
  }
}

/** The ID of the draft of a saved integration. */
export const draftId = (cluster: Cluster, name: string): string => JSON.stringify([cluster.id, cluster.signed_in_as, name])

/** Starts the keys of new drafts, and no name. A draft that has no key is addressed by the mark alone. */
const newMark = '+'

export const newDraftId = (cluster: Cluster, key: string): string => draftId(cluster, key === newMark ? '' : newMark + key)

/** Users can copy constants, defaults and compared values from the sample, or type a password there. */
const literalKey = /^(constant|default|value|values)$/
/** In a definition's spec, which is stored without its schema. */
const secretKey = /passw|passphrase|secret|token|credential|^key$/i
/** Of a field, step or parameter whose typed value is a secret. */
const secretName = /passw|passphrase|secret|token|credential|authoriz|api.?key|kennwort|(^|[^a-z])(key|pin|pwd|auth)$/i
/** A shorter value, such as a currency, is a code and reveals nothing of a sample. */
const minCopied = 4

/** Decides on a constant, default or compared value. `names` are its path, and the fields and parameters around it. */
type LiteralRule = (value: string, names: string[]) => boolean

const everyLiteral: LiteralRule = () => true

/** Selects the values that come from a sample or belong to a secret field. */
function suspectLiterals({ analysis, model }: Draft): LiteralRule {
  const data = [analysis?.records, model.sample, ...(model.targets ?? []).flatMap((one) => [one.example, one.response_example])].join('\n')
  const isCopied = (value: string) => value.length >= minCopied && [value, JSON.stringify(value).slice(1, -1)].some((text) => data.includes(text))
  return (value, names) => isCopied(value) || names.some((name) => secretName.test(name))
}

function isConfidential(value: unknown, path: string[], names: string[], rule: LiteralRule): boolean {
  if (path.join('.') === 'source.job.payload') return true
  if (typeof value !== 'string' || value === '') return false
  if (embedsSecret(value) || isAuthorization(value)) return true
  const key = path.findLast((part) => !/^\d+$/.test(part)) ?? ''
  if (path[0] === 'spec' || (path[0] === 'source' && path[1] === 'channel')) return secretKey.test(key)
  return literalKey.test(key) ? rule(value, [...path, ...names]) : key.endsWith('example')
}

type Replace = (value: unknown, path: string[]) => unknown

/** Copies a value, with the result of `replace` in place of each confidential part; undefined omits it. */
function mapConfidential(whole: unknown, rule: LiteralRule, replace: Replace): unknown {
  const copy = (value: unknown, path: string[], names: string[]): unknown => {
    if (value !== undefined && isConfidential(value, path, names, rule)) return replace(value, path)
    if (Array.isArray(value)) return value.map((one, i) => copy(one, [...path, String(i)], names))
    if (!isObject(value)) return value
    const own = [value['to'], value['field'], value['name']].filter((name) => typeof name === 'string')
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, copy(one, [...path, key], path.length > 0 ? [...names, ...own] : [])]))
  }
  return copy(whole, [], [])
}

/** The locations in a model whose values must be entered again. */
export function withheldAt(value: unknown, path: string[] = []): string[] {
  if (typeof value === 'string') return value.includes(withheld) ? [path.join('.')] : []
  return typeof value === 'object' && value !== null ? Object.entries(value).flatMap(([key, one]) => withheldAt(one, [...path, key])) : []
}

/** Stores a draft, and reports whether all of it outlasts the window. */
export function storeDraft(id: string, draft: Draft): boolean {
  const { model: { sample, ...model }, opened } = draft
  // The cluster's configuration already has the values of the saved integration.
  const saved = new Set<string>()
  mapConfidential(opened?.model, everyLiteral, (value) => saved.add(JSON.stringify(value)))
  const savedSample = !!sample && sample === opened?.model.sample
  let complete = !draft.sample && (!sample || savedSample) && !draft.targets.some((part) => part.document)
  const omit = () => { complete = false }
  const withhold = (value: unknown, path: string[]) => {
    if (value === withheld || saved.has(JSON.stringify(value))) return value
    omit()
    return path.at(-1)?.endsWith('example') ? undefined : withheld // the fields were already derived from an example
  }
  const at = new Date().toISOString()
  const stored = write(prefix + id, {
    model: mapConfidential(model, everyLiteral, withhold),
    definitions: draft.definitions.map((one) => mapConfidential(one, everyLiteral, omit)),
    renames: draft.renames,
    records: draft.records && { list: draft.records.list },
    base: opened?.base,
    original: opened && !draft.lacksOriginal ? { ...opened.model, sample: opened.model.sample && withheld } : undefined,
    savedSample,
    keysChosen: draft.keysChosen === true,
    at,
  })
  if (stored) writeSession(id, { model: mapConfidential(model, suspectLiterals(draft), withhold), at })
  return stored && complete
}

export function forgetStored(id: string): void {
  write(prefix + id, undefined)
  writeSession(id, undefined)
}

type Restored = Pick<Draft, 'model' | 'definitions' | 'opened' | 'renames' | 'records' | 'keysChosen' | 'restored' | 'lacksOriginal'>

/** `opened` is the saved integration. The draft retains its own version, so that it can be carried onto that. */
export function readStored(id: string, opened?: IntegrationOpened): Restored | undefined {
  const stored = read(prefix + id, shape, null)
  if (!stored) return undefined
  const { model, base, original, savedSample, at, ...rest } = stored
  const withSample = (of: object, has: unknown) => ({ ...of, sample: has ? opened?.model.sample : undefined }) as IntegrationModel
  const session = readSession(id) // another window may have stored a later draft
  const restored = { ...rest, model: withSample(session?.at === at ? session.model : model, savedSample), restored: at }
  if (base === opened?.base) return { ...restored, opened }
  const former = original ? withSample(original, original['sample']) : opened?.model ?? restored.model
  return { ...restored, opened: { edited: [], ...opened, model: former, base: base ?? '' }, lacksOriginal: !original }
}

export interface StoredDraft {
  id: string
  name: string
  isNew: boolean
  at: string
  /** The query of the address that opens it. */
  query: { draft?: string; edit?: string }
}

/** The signed-in user's drafts for a cluster, the newest first. */
export function listStored(cluster: Cluster): StoredDraft[] {
  const start = prefix + draftId(cluster, '').slice(0, -'"]'.length)
  return keysOf(start).flatMap((key): StoredDraft[] => {
    const stored = read(key, shape, null)
    if (!stored) return []
    const id = key.slice(prefix.length)
    const name = (JSON.parse(id) as string[]).at(-1) ?? ''
    const query = name === '' || name.startsWith(newMark) ? { draft: name.slice(1) || newMark } : { edit: name }
    return [{ id, name: stored.model.name, isNew: stored.base === undefined, at: stored.at, query }]
  }).sort((a, b) => b.at.localeCompare(a.at))
}
