// What differs between the configurations of two clusters, or of two revisions of one cluster.
import { setAt } from '../../api/pointer'
import type { Definition, IntegrationSummary } from '../../api/types'
import { keyOf } from '../../shared/changes/groups'
import type { Field } from '../../shared/form/model'
import { secretPaths } from '../../shared/form/secrets'
import { diff, type Difference, same, unsealed } from '../../shared/values/diff'

export type Is = 'onlyA' | 'onlyB' | 'differs' | 'same'

export interface Row {
  key: string
  kind: string
  name: string
  is: Is
  a?: Definition
  b?: Definition
  /** For display only: `before` is the value in b, `after` the value in a. */
  diff: Difference[]
  /** Number of secrets in a, if both sides have the definition. */
  secrets: number
  /** The definitions of an integration, starting with its service. */
  parts?: Row[]
}

const rank = { differs: 0, onlyA: 1, onlyB: 2, same: 3 }
const sorted = (rows: Row[]): Row[] => rows.toSorted((x, y) => rank[x.is] - rank[y.is] || (x.key < y.key ? -1 : 1))

/**
 * Every definition of either side. Secrets and the values of variables belong to a cluster, so two clusters do not
 * differ in them. Two revisions of one cluster do, except in encrypted secrets.
 */
export function compareStates(a: readonly Definition[], b: readonly Definition[], fields: ReadonlyMap<string, Field[]>, oneCluster = false): Row[] {
  const view = (one: Definition | undefined) => one && (oneCluster ? [] : secretPaths(fields.get(one.kind) ?? [], one.spec)).reduce((spec, at) => setAt(spec, at, '•••'), unsealed(one.spec))
  const theirs = new Map(b.map((one) => [keyOf(one), one]))
  const rows = a.map((one): Row => {
    const key = keyOf(one)
    const other = theirs.get(key)
    theirs.delete(key)
    const row = { key, kind: one.kind, name: one.name, a: one }
    if (!other) return { ...row, is: 'onlyA', diff: diff(undefined, view(one)), secrets: 0 }
    const equal = same(one.spec, other.spec) || (one.kind === 'variable' && !oneCluster)
    const differences = equal ? [] : diff(view(other), view(one))
    return { ...row, is: differences.length > 0 ? 'differs' : 'same', b: other, diff: differences, secrets: secretPaths(fields.get(one.kind) ?? [], one.spec).length }
  })
  for (const [key, one] of theirs) rows.push({ key, kind: one.kind, name: one.name, is: 'onlyB', b: one, diff: diff(view(one), undefined), secrets: 0 })
  return sorted(rows)
}

/** Replaces the service and the sources of each integration in a with one row. */
export function withIntegrations(rows: readonly Row[], integrations: readonly IntegrationSummary[]): Row[] {
  const rest = new Map(rows.map((row) => [row.key, row]))
  const merged = integrations.flatMap(({ name, service, sources }): Row[] => {
    const main = rest.get(`service/${service}`)
    if (!main?.a) return []
    const parts = [main, ...sources.flatMap((one) => rest.get(one.definition ?? '') ?? [])]
    for (const part of parts) rest.delete(part.key)
    const is = parts.every((part) => part.is === main.is) ? main.is : 'differs'
    return [{ ...main, key: `package/${name}`, kind: 'integration', name, is, parts, diff: parts.flatMap((part) => part.diff), secrets: parts.reduce((sum, part) => sum + part.secrets, 0) }]
  })
  return sorted([...rest.values(), ...merged])
}
