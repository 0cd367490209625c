import { use } from 'react'
import { clusterHealth, severityOf } from '../../api/findings'
import { stateWithoutHealth } from '../../api/reachability'
import type { Cluster, Finding, Status } from '../../api/types'
import { t } from '../../text'
import { severityTone, StateBadge, stateText, StatusBadge, toneText } from '../ui/Status'
import { conditionLabel, titleOf } from './describe'
import { FindingsComplete } from './HealthScope'

/** The health of one object, for a table cell or a heading: its most severe finding, or "Healthy". */
export function ObjectHealth({ findings }: { findings: readonly Finding[] | undefined }) {
  const complete = use(FindingsComplete)
  const first = findings?.[0]
  if (!first) return complete ? <StatusBadge tone="ok" /> : <StatusBadge tone="unknown" title={t('health.unknown.help')} />
  return <StatusBadge tone={severityOf(findings)} label={conditionLabel(first.condition)} title={findings.map(titleOf).join('\n')} />
}

/** The sort and export value of a cell that shows ObjectHealth. `complete` is the value of FindingsComplete. */
export function healthText(findings: readonly Finding[] | undefined, complete: boolean): string {
  return toneText(findings?.length || complete ? severityOf(findings ?? []) : 'unknown')
}

/** The health of a cluster. Until it has responded to a signed-in user, only its reachability is known. */
export function ClusterHealthMark({ cluster, status }: { cluster: Cluster; status: Status | undefined }) {
  if (cluster.state !== 'up' || !cluster.signed_in_as || !status) return <StateBadge state={stateWithoutHealth(cluster)} />
  return <StatusBadge tone={severityTone(clusterHealth(status).state)} />
}

/** The word of ClusterHealthMark, from the cluster's stored status. */
export function clusterStateText(cluster: Cluster): string {
  const status = cluster.status?.status
  const reachable = stateWithoutHealth(cluster)
  return stateText(reachable === 'up' && status ? clusterHealth(status).state : reachable)
}
