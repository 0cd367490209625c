// Writing a definition: what is asked of the server, and where its faults belong.
import { ApiError } from '../../api/http'
import { writeJSON } from '../../api/json'
import * as api from '../../api/operations'
import type { Cluster, Definition, Plan, Problem, Written } from '../../api/types'
import type { Fault } from '../../shared/form/check'
import { nameFault } from '../../shared/form/useFaults'
import { causeText } from '../../shared/ui/Cause'

export interface Wanted {
  kind: string
  name: string
  spec: unknown
  version: number // 0 makes it
  reason: string
}

/** Asks what the change would be and every fault in it; changes nothing. */
export async function dryRun(cluster: Cluster, wanted: Wanted): Promise<Plan> {
  const text = writeJSON({ kind: wanted.kind, name: wanted.name, spec: wanted.spec })
  return api.plan(cluster.id, { body: { documents: [{ name: 'draft.json', text }] } })
}

export async function save(cluster: Cluster, { kind, name, spec, version, reason }: Wanted): Promise<Written> {
  const body = reason ? { spec, reason } : { spec }
  if (version === 0) return api.createDefinition(cluster.id, { kind, body: { name, ...body } })
  return api.putDefinition(cluster.id, { kind, name, 'If-Match': `"${version}"`, body })
}

/**
 * The faults of a refusal with pointers into the spec. A write counts from its body
 * (/spec/url, /name), a dry run from the spec and names the document in the message.
 */
export function specFaults(problem: Problem, fromPlan: boolean): Fault[] {
  return (problem.errors ?? []).map(({ pointer, message, cause }) => {
    if (fromPlan) return { pointer, cause, message: message.replace(/^draft\.json[^(:]*(\([^)]*\))?: /, '') }
    if (pointer === '/spec') return { pointer: '', message, cause }
    return pointer.startsWith('/spec/') ? { pointer: pointer.slice(5), message, cause } : { pointer: pointer === '/name' ? nameFault : pointer, message, cause }
  })
}

/** The warnings of a plan that concern the fields of one definition. */
export function fieldWarnings(plan: Plan | undefined, { kind, name }: Pick<Wanted, 'kind' | 'name'>): Fault[] {
  return (plan?.field_warnings ?? []).filter((one) => one.kind === kind && one.name === name).map(({ pointer, message, cause }) => ({ pointer, message: causeText(cause) ?? message }))
}

/** What the definition is now, when a write was refused because somebody else was faster. */
export function conflictOf(error: unknown): Definition | undefined {
  if (!(error instanceof ApiError) || error.problem.status !== 409) return undefined
  const current = error.problem.current as Definition | undefined
  return current && typeof current.version === 'number' ? current : undefined
}
