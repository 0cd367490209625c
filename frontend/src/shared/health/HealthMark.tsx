import { use } from 'react'
import { severityOf } from '../../api/findings'
import { stateOf } from '../../api/reachability'
import type { Cluster, Finding, Status } from '../../api/types'
import { t } from '../../text'
import { StateBadge, stateText, StatusBadge, toneText } from '../ui/Status'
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
  return <StateBadge state={stateOf(cluster, status)} />
}

/** The word of ClusterHealthMark, from the cluster's stored status. */
export const clusterStateText = (cluster: Cluster): string => stateText(stateOf(cluster))
