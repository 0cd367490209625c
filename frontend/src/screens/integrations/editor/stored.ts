// Stores drafts of integrations on this machine, without samples, values from them and secrets.
import * as z from 'zod/mini'
import { isObject } from '../../../api/pointer'
import type { Cluster, IntegrationModel, IntegrationOpened } from '../../../api/types'
import { embedsSecret, isAuthorization } from '../../../shared/form/secrets'
import { keysOf, read, write } from '../../../shared/ui/store'
import type { Draft } from './draft'

/** Stands in for a value that was not stored. The integration cannot be saved while it contains one. */
export const withheld = '•••'

const object = z.record(z.string(), z.unknown())
const shape = z.nullable(z.object({
  /** A model from the server has no empty lists. */
  model: z.looseObject({ name: z.string(), source: object, steps: z.nullish(z.array(object)), targets: z.nullish(z.array(object)) }),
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

/** `names` are those of the fields and parameters around a value, and `data` is the text of the samples. */
function isConfidential(value: unknown, path: string[], names: string[], data: string): boolean {
  if (path.join('.') === 'source.job.payload') return true
  if (typeof value !== 'string' || value === '') return false
  if (embedsSecret(value) || isAuthorization(value)) return true
  const key = path.findLast((part) => !/^\d+$/.test(part)) ?? ''
  if (path[0] === 'spec' || (path[0] === 'source' && path[1] === 'channel')) return secretKey.test(key)
  if (!literalKey.test(key)) return key.endsWith('example')
  const isCopied = value.length >= minCopied && [value, JSON.stringify(value).slice(1, -1)].some((text) => data.includes(text))
  return isCopied || [...path, ...names].some((name) => secretName.test(name))
}

type Replace = (value: unknown, path: string[]) => unknown

/** Copies a value, with the result of `replace` in place of each confidential part; undefined omits it. */
function mapConfidential(whole: unknown, data: string, replace: Replace): unknown {
  const copy = (value: unknown, path: string[], names: string[]): unknown => {
    if (value !== undefined && isConfidential(value, path, names, data)) return replace(value, path)
    if (Array.isArray(value)) return value.map((one, i) => copy(one, [...path, String(i)], names))
    if (!isObject(value)) return value
    const own = [value['to'], value['field'], value['name']].filter((name) => typeof name === 'string')
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, copy(one, [...path, key], path.length > 0 ? [...names, ...own] : [])]))
  }
  return copy(whole, [], [])
}

const sampleData = ({ analysis, model }: Draft): string => [analysis?.records, model.sample, ...(model.targets ?? []).flatMap((one) => [one.example, one.response_example])].join('\n')

/** The locations in a model whose values must be entered again. */
export function withheldAt(value: unknown, path: string[] = []): string[] {
  if (typeof value === 'string') return value.includes(withheld) ? [path.join('.')] : []
  return typeof value === 'object' && value !== null ? Object.entries(value).flatMap(([key, one]) => withheldAt(one, [...path, key])) : []
}

/** Stores a draft, and reports whether the stored form is complete. */
export function storeDraft(id: string, draft: Draft): boolean {
  const { model: { sample, ...model }, opened } = draft
  // The cluster's configuration already has the values of the saved integration.
  const saved = new Set<string>()
  const data = sampleData(draft)
  mapConfidential(opened?.model, data, (value) => saved.add(JSON.stringify(value)))
  const savedSample = !!sample && sample === opened?.model.sample
  let complete = !draft.sample && (!sample || savedSample) && !draft.targets.some((part) => part.document)
  const omit = () => { complete = false }
  const withhold = (value: unknown, path: string[]) => {
    if (value === withheld || saved.has(JSON.stringify(value))) return value
    omit()
    return path.at(-1)?.endsWith('example') ? undefined : withheld // the fields were already derived from an example
  }
  const stored = write(prefix + id, {
    model: mapConfidential(model, data, withhold),
    definitions: draft.definitions.map((one) => mapConfidential(one, data, omit)),
    renames: draft.renames,
    records: draft.records && { list: draft.records.list },
    base: opened?.base,
    original: opened && !draft.lacksOriginal ? { ...opened.model, sample: opened.model.sample && withheld } : undefined,
    savedSample,
    keysChosen: draft.keysChosen === true,
    at: new Date().toISOString(),
  })
  return stored && complete
}

export function forgetStored(id: string): void {
  write(prefix + id, undefined)
}

type Restored = Pick<Draft, 'model' | 'definitions' | 'opened' | 'renames' | 'records' | 'keysChosen' | 'restored' | 'lacksOriginal'>

/** `opened` is the saved integration. The draft retains its own version, so that it can be carried onto that. */
export function readStored(id: string, opened?: IntegrationOpened): Restored | undefined {
  const stored = read(prefix + id, shape, null)
  if (!stored) return undefined
  const { model, base, original, savedSample, at, ...rest } = stored
  const withSample = (of: object, has: unknown) => ({ ...of, sample: has ? opened?.model.sample : undefined }) as IntegrationModel
  const restored = { ...rest, model: withSample(model, savedSample), restored: at }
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
