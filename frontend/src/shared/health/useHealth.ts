import { useMemo } from 'react'
import { useOverview } from '../../api/status'
import type { Cluster, ClusterHealth, Finding } from '../../api/types'

const refreshMs = 5_000

/** The cluster's health; the last known one while it is unreachable, and undefined before the first response. */
export function useHealth(cluster: Cluster): ClusterHealth | undefined {
  return useOverview(cluster, refreshMs)?.status.health
}

/** The findings of one kind by object name. Call it once per list, not per row. */
export function useFindingsOf(cluster: Cluster, kind: string): ReadonlyMap<string, Finding[]> {
  const findings = useHealth(cluster)?.findings
  return useMemo(() => {
    const byName = new Map<string, Finding[]>()
    for (const one of findings ?? []) {
      if (one.kind === kind) byName.set(one.name, [...byName.get(one.name) ?? [], one])
    }
    return byName
  }, [findings, kind])
}
