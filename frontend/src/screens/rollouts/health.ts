// The health check that each cluster must pass after an upgrade.
import * as api from '../../api/operations'
import type { Finding, RolloutTarget, Status } from '../../api/types'
import { titleOf } from '../../shared/health/describe'
import { t } from '../../text'
import { messageOf, wait } from './progress'

const pollMs = 1_000

/** The least time for a cluster to settle after its change, and to respond again after a gap. */
const minGraceMs = 15_000

const findingsOf = (status: Status) => status.health?.findings ?? []
const keyOf = (finding: Finding) => `${finding.severity} ${finding.rule} ${finding.kind}/${finding.name}`

/** The findings that a cluster has now. They do not count against a later change. */
export async function baselineOf(cluster: string): Promise<string[]> {
  const findings = findingsOf(await api.status(cluster))
  // A critical finding that becomes a warning is no regression.
  return [...new Set(findings.flatMap((one) => [keyOf(one), keyOf({ ...one, severity: 'warning' })]))]
}

/** Why the cluster is not healthy; undefined if it is. */
function regression(status: Status, { baseline = [] }: RolloutTarget): string | undefined {
  const added = findingsOf(status).filter((one) => !baseline.includes(keyOf(one)))
  if (added.length > 0) return added.slice(0, 3).map(titleOf).join('; ')
  return status.level ? undefined : t('rollout.outOfSync')
}

/**
 * Resolves when the cluster has been healthy for `seconds` without interruption. A problem during the
 * grace period restarts that time; a later one rejects, as does a silence of that length.
 */
export async function observe(target: RolloutTarget, seconds: number, signal: AbortSignal): Promise<void> {
  const graceMs = Math.max(seconds * 1000, minGraceMs)
  const started = Date.now()
  let healthySince: number | undefined
  let silentSince: number | undefined
  for (;; await wait(pollMs, signal)) {
    let status: Status
    try {
      status = await api.status(target.cluster, {}, { signal })
    } catch (error) {
      silentSince ??= Date.now()
      healthySince = undefined
      if (signal.aborted || Date.now() - silentSince >= graceMs) throw new Error(t('rollout.unhealthy', { why: messageOf(error) }), { cause: error })
      continue
    }
    silentSince = undefined
    const why = regression(status, target)
    if (why !== undefined && Date.now() - started >= graceMs) throw new Error(t('rollout.unhealthy', { why }))
    healthySince = why === undefined ? healthySince ?? Date.now() : undefined
    if (healthySince !== undefined && Date.now() - healthySince >= seconds * 1000) return
  }
}
