// Finds everything that definitions and their code use, transitively.
import { getAt } from '../../api/pointer'
import type { Definition, ServiceCall } from '../../api/types'
import { t } from '../../text'
import { keyOf } from '../changes/groups'
import { same } from '../values/diff'
import type { Answers } from './answers'
import { type Code, hashOf } from './code'
import { comparable, type FieldsByKind, referencesOf } from './spec'

/** The definitions of both clusters by kind/name. */
export interface Sides {
  source: ReadonlyMap<string, Definition>
  target: ReadonlyMap<string, Definition>
  fields: FieldsByKind
}

/** A definition that was not selected, and that the target lacks or has in another form. */
export interface Dependency {
  key: string
  /** kind/name of the first definition that needs it. */
  usedBy: string
  /** The promotion is valid without it, so the user can deselect it. */
  optional: boolean
  selected: boolean
}

interface Edge {
  key: string
  /** A subscriber is optional even if the target lacks it. Another service of a deployed package never is. */
  role?: 'subscriber' | 'sibling'
}

export interface Closure {
  /** The selected definitions and their selected dependencies, including those that the target already has. */
  definitions: Definition[]
  dependencies: Dependency[]
  warnings: string[]
}

export async function closureOf(keys: readonly string[], sides: Sides, callsOf: Code['callsOf'], answers: Answers): Promise<Closure> {
  const { source, target } = sides
  const included = new Map(keys.flatMap((key) => source.get(key) ?? []).map((one) => [keyOf(one), one]))
  const dependencies = new Map<string, Dependency>()
  const warnings = new Set<string>()
  for (const [usedBy, definition] of included) { // also visits what the loop adds
    const edges: Edge[] = referencesOf(sides.fields.get(definition.kind) ?? [], definition.spec).map((key) => ({ key }))
    if (definition.kind === 'service') edges.push(...siblingsOf(definition, sides), ...userConfigOf(definition, sides), ...codeEdges(definition, await callsOf(definition), sides, warnings))
    for (const { key, role } of edges) {
      const found = source.get(key)
      if (!found || keys.includes(key)) continue
      const optional = (dependencies.get(key)?.optional ?? true) && role !== 'sibling' && (role === 'subscriber' || target.has(key))
      const selected = !optional || (answers.selected[key] ?? true)
      if (found.kind !== 'variable' && differs(found, sides)) dependencies.set(key, { key, usedBy: dependencies.get(key)?.usedBy ?? usedBy, optional, selected })
      if (selected) included.set(key, found)
    }
  }
  return { definitions: [...included.values()], dependencies: [...dependencies.values()], warnings: [...warnings] }
}

function differs(definition: Definition, { target, fields }: Sides): boolean {
  const own = fields.get(definition.kind) ?? []
  const other = target.get(keyOf(definition))
  return !other || !same(comparable(own, definition.spec), comparable(own, other.spec))
}

/** A package is deployed as a whole, so its other services and what they use are needed too. */
function siblingsOf(service: Definition, { source, target }: Sides): Edge[] {
  const hash = hashOf(service)
  if (hash === '' || hash === hashOf(target.get(keyOf(service)))) return []
  return [...source].filter(([, one]) => one !== service && hashOf(one) === hash).map(([key]) => ({ key, role: 'sibling' }))
}

/** Zato services read these definitions through `self.user_config`, without naming them. */
function userConfigOf(service: Definition, { source }: Sides): Edge[] {
  const name = getAt(service.spec, ['package'])
  return [...source].filter(([, one]) => one.kind === 'userconfig' && getAt(one.spec, ['package']) === name).map(([key]) => ({ key }))
}

/** Zato's topics ignore case, and the code's `/orders/new` is reported as `orders-new`. */
const topicKey = (name: unknown) => String(name).toLowerCase().replaceAll('/', '-').replace(/^-/u, '')

function subscribes(definition: Definition, topic: string): boolean {
  if (definition.kind === 'channel') return getAt(definition.spec, ['topic', 'name']) === topic
  const pulled = definition.kind === 'pubsub' ? [getAt(definition.spec, ['topics']) ?? []].flat() : []
  return pulled.some((one) => topicKey(one) === topicKey(topic))
}

/** Every other kind of call is a group of connection operations, as in node/admin/codeuse.go. */
const namedKinds = new Set(['service', 'cache', 'dictionary', 'variable'])

function codeEdges(service: Definition, calls: ServiceCall[] | undefined, { source, target }: Sides, warnings: Set<string>): Edge[] {
  if (!calls) warnings.add(t('promotion.warn.unknown', { service: service.name }))
  return (calls ?? []).flatMap((call): Edge[] => {
    const place = `${service.name} (${call.file}:${call.line})`
    if (call.name === '') {
      warnings.add(t('promotion.warn.computed', { place }))
      return []
    }
    if (call.kind === 'topic') return [...source].filter(([, one]) => subscribes(one, call.name)).map(([key]) => ({ key, role: 'subscriber' }))
    const key = `${namedKinds.has(call.kind) ? call.kind : 'outgoing'}/${call.name}`
    if (!source.has(key) && !target.has(key)) warnings.add(t('promotion.warn.missing', { place, key }))
    return [{ key }]
  })
}
