// Which cluster needs a look first.
import { currentHealth, stateOf } from '../../api/reachability'
import type { Cluster } from '../../api/types'

const weights: Readonly<Record<string, number>> = { down: 400, critical: 300, unknown: 200, unsupported: 160, warning: 100, signedOut: 60 }

export function findingCount(cluster: Cluster): number | undefined {
  const health = currentHealth(cluster)
  return health && health.findings.length + (health.omitted ?? 0)
}

/** From 0 (healthy) up: by state, then by the number of findings. A protected cluster wins a tie. */
export function severity(cluster: Cluster): number {
  let score = (weights[stateOf(cluster)] ?? 0) + Math.min(findingCount(cluster) ?? 0, 50)
  if (cluster.status?.status.level === false) score += 3
  if (cluster.sign_in_ended) score += 4
  else if (!cluster.signed_in_as) score += 2
  return score > 0 && cluster.protected ? score + 0.5 : score
}

/** Worst first; equal ones by name. */
export function worstFirst(clusters: readonly Cluster[]): Cluster[] {
  return [...clusters].sort((a, b) => severity(b) - severity(a) || a.name.localeCompare(b.name, 'en', { numeric: true }))
}
