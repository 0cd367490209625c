// What needs attention on all clusters, as one list.
import { currentHealth, stateOf } from '../../api/reachability'
import type { Cluster, Finding } from '../../api/types'
import { actionOf } from '../../shared/health/action'
import { explanationOf, titleOf } from '../../shared/health/describe'
import { href } from '../../shared/router/router'
import { causeText } from '../../shared/ui/Cause'
import { t } from '../../text'

export interface AlertRow {
  id: string
  cluster: Cluster
  severity: string
  title: string
  cause: string
  since: string
  to: string
  finding?: Finding
}

function rowsOf(cluster: Cluster): AlertRow[] {
  const own = (severity: string, title: string, more: Partial<AlertRow> = {}): AlertRow =>
    ({ id: cluster.id, cluster, severity, title, cause: '', since: '', to: href(['c', cluster.id]), ...more })
  const ofFinding = (one: Finding) =>
    own(one.severity, titleOf(one), { id: `${cluster.id} ${one.rule} ${one.kind}/${one.name}`, cause: explanationOf(one), since: one.since, to: actionOf(cluster, one).to, finding: one })
  const health = currentHealth(cluster)
  if (health) return [...health.findings.map(ofFinding), ...(health.omitted ? [own('warning', t('health.more', { n: health.omitted }))] : [])]
  const state = stateOf(cluster)
  if (state === 'stopped') return []
  if (state === 'down') return [own('critical', t('home.alerts.down'), { cause: causeText(cluster.cause) ?? cluster.why ?? '', since: cluster.since })]
  if (state === 'signedOut') return [own('warning', t('home.signIn'), { to: href(['c', cluster.id, 'sign-in']) })]
  if (state === 'unsupported') return [own('warning', t('unsupported.first'), { cause: t('unsupported.unchecked') })]
  return [own('warning', t('home.alerts.unknown'), { cause: cluster.why ?? '' })]
}

const rank = (row: AlertRow) => (row.severity === 'critical' ? 0 : 1)

/** Critical rows first, then the newest. A cluster whose findings cannot be read has a row that says so. */
export const allFindings = (clusters: readonly Cluster[]): AlertRow[] =>
  clusters.flatMap(rowsOf).sort((a, b) => rank(a) - rank(b) || b.since.localeCompare(a.since))
