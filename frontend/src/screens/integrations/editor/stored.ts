// Stores drafts of integrations on this machine, without samples, secrets and typed values.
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
  /** The model has the sample of the saved integration. */
  savedSample: z.boolean(),
  keysChosen: z.boolean(),
  at: z.string(),
}))

const prefix = 'integration.'

/** `name` is empty for a new integration. */
export const draftId = (cluster: Cluster, name: string): string => JSON.stringify([cluster.id, cluster.signed_in_as, name])

/** Users copy constants, defaults and compared values from the sample, or type a password there. */
const literalKey = /^(constant|default|value|values|example|response_example)$/
/** In a definition's spec, which is stored without its schema. */
const secretKey = /passw|passphrase|secret|token|credential|^key$/i

function isConfidential(value: unknown, path: string[]): boolean {
  if (path.join('.') === 'source.job.payload') return true
  if (typeof value !== 'string' || value === '') return false
  const key = path.findLast((part) => !/^\d+$/.test(part)) ?? ''
  const inSpec = path[0] === 'spec' || (path[0] === 'source' && path[1] === 'channel')
  return (inSpec ? secretKey : literalKey).test(key) || embedsSecret(value) || isAuthorization(value)
}

/** Copies a value, with the result of `replace` in place of each confidential part; undefined omits it. */
function mapConfidential(value: unknown, replace: (value: unknown, path: string[]) => unknown, path: string[] = []): unknown {
  if (value !== undefined && isConfidential(value, path)) return replace(value, path)
  if (Array.isArray(value)) return value.map((one, i) => mapConfidential(one, replace, [...path, String(i)]))
  if (!isObject(value)) return value
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, mapConfidential(one, replace, [...path, key])]))
}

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
  mapConfidential(opened?.model, (value) => saved.add(JSON.stringify(value)))
  const savedSample = !!sample && sample === opened?.model.sample
  let complete = !draft.sample && (!sample || savedSample) && !draft.targets.some((part) => part.document)
  const omit = () => { complete = false }
  const withhold = (value: unknown, path: string[]) => {
    if (value === withheld || saved.has(JSON.stringify(value))) return value
    omit()
    return path.at(-1)?.endsWith('example') ? undefined : withheld // the fields were already derived from an example
  }
  const stored = write(prefix + id, {
    model: mapConfidential(model, withhold),
    definitions: draft.definitions.map((one) => mapConfidential(one, omit)),
    renames: draft.renames,
    records: draft.records && { list: draft.records.list },
    base: opened?.base,
    savedSample,
    keysChosen: draft.keysChosen === true,
    at: new Date().toISOString(),
  })
  return stored && complete
}

export function forgetStored(id: string): void {
  write(prefix + id, undefined)
}

type Restored = Pick<Draft, 'model' | 'definitions' | 'opened' | 'renames' | 'records' | 'keysChosen' | 'restored'>

/** `opened` is the saved integration. The draft retains its own base, so that saving detects another user's change. */
export function readStored(id: string, opened?: IntegrationOpened): Restored | undefined {
  const stored = read(prefix + id, shape, null)
  if (!stored) return undefined
  const { model, base = '', savedSample, at, ...rest } = stored
  const sample = savedSample ? opened?.model.sample : undefined
  return { ...rest, model: { ...model, ...(sample && { sample }) } as unknown as IntegrationModel, opened: opened && { ...opened, base }, restored: at }
}

export interface StoredDraft {
  id: string
  name: string
  isNew: boolean
  at: string
}

/** The signed-in user's drafts for a cluster, the newest first. */
export function listStored(cluster: Cluster): StoredDraft[] {
  const start = prefix + draftId(cluster, '').slice(0, -'"]'.length)
  return keysOf(start).flatMap((key) => {
    const stored = read(key, shape, null)
    return stored ? [{ id: key.slice(prefix.length), name: stored.model.name, isNew: stored.base === undefined, at: stored.at }] : []
  }).sort((a, b) => b.at.localeCompare(a.at))
}
