import type { Finding } from '../../api/types'
import type { Key } from '../../text'

/** By the parameters of the cause replica_merged. */
const labels: [string, Key][] = [
  ['repeated_keys', 'odb.merged.repeatedKeys'],
  ['dead_letters', 'odb.merged.deadLetters'],
  ['repeated_messages', 'odb.merged.repeatedMessages'],
  ['repeated_runs', 'odb.merged.repeatedRuns'],
  ['workflow_runs', 'odb.merged.workflowRuns'],
  ['actions', 'odb.merged.actions'],
  ['positions', 'odb.merged.positions'],
  ['grants', 'odb.merged.grants'],
  ['access', 'odb.merged.access'],
  ['keys', 'odb.merged.keys'],
  ['queued', 'odb.merged.queued'],
  ['duplicates', 'odb.merged.duplicates'],
]

/** Sums the counts in the findings of rejoined nodes, each of which reports only what it has merged itself. */
export function mergeCounts(findings: readonly Pick<Finding, 'name' | 'cause'>[]): [Key, number][] {
  const byNode = new Map(findings.map(({ name, cause }) => [name, cause?.params])) // several rules can report one node
  const sum = (param: string): number => [...byNode.values()].reduce((n, params) => n + Number(params?.[param] ?? 0), 0)
  return labels.map(([param, key]): [Key, number] => [key, sum(param)]).filter(([, n]) => n > 0)
}
