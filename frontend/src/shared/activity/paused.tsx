// A paused channel, connection or job has no finding of its own, but it is not healthy either.
import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { severityOf } from '../../api/findings'
import * as api from '../../api/operations'
import { useOverview } from '../../api/status'
import type { Cluster, Finding, PausedItem } from '../../api/types'
import { t } from '../../text'
import { StatusBadge } from '../ui/Status'

/** The items that the cluster's pause holds. */
export function usePausedItems(cluster: Cluster): readonly PausedItem[] {
  const enabled = !!useOverview(cluster, 5_000)?.status.pause
  const items = useQuery({ queryKey: ['c', cluster.id, 'pause'], enabled, refetchInterval: 5_000, queryFn: ({ signal }) => api.getPause(cluster.id, {}, { signal }) }).data?.items
  return useMemo(() => items?.filter((item) => enabled && item.paused) ?? [], [enabled, items])
}

/** The reasons of the paused definitions of a kind, by name. */
export function usePaused(cluster: Cluster, kind: string): ReadonlyMap<string, string> {
  const idle = useOverview(cluster, 5_000)?.status.channels_idle
  const items = usePausedItems(cluster)
  return useMemo(() => {
    const reasons = new Map(items.filter((item) => item.kind === kind).map((item) => [item.name, t('resume.paused')]))
    for (const one of idle ?? []) if (kind === 'channel' && one.state === 'paused') reasons.set(one.channel, one.reason ?? '')
    return reasons
  }, [idle, items, kind])
}

export function PausedMark({ reason, findings }: { reason: string; findings: readonly Finding[] }) {
  return <StatusBadge tone={severityOf(findings) === 'critical' ? 'critical' : 'paused'} label={t('status.paused')} title={reason} />
}
