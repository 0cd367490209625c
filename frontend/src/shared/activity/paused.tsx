// A channel that waits for a connection has no finding of its own, but it is not healthy either.
import { useMemo } from 'react'
import { severityOf } from '../../api/findings'
import { useOverview } from '../../api/status'
import type { Cluster, Finding } from '../../api/types'
import { t } from '../../text'
import { HealthMark } from '../health/HealthMark'

/** The reasons of the paused channels by name; empty for another kind. */
export function usePaused(cluster: Cluster, kind: string): ReadonlyMap<string, string> {
  const idle = useOverview(cluster, 5_000)?.status.channels_idle
  return useMemo(() => new Map(idle?.flatMap((one) => (kind === 'channel' && one.state === 'paused' ? [[one.channel, one.reason ?? '']] : []))), [idle, kind])
}

export function PausedMark({ reason, findings }: { reason: string; findings: readonly Finding[] }) {
  return <HealthMark state={severityOf(findings) === 'critical' ? 'critical' : 'warning'} label={t('objects.paused')} title={reason} />
}
