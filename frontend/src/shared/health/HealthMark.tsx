import { CircleCheck, OctagonAlert, TriangleAlert } from 'lucide-react'
import { use } from 'react'
import { clusterHealth, severityOf } from '../../api/findings'
import { stateWithoutHealth } from '../../api/reachability'
import type { Cluster, Finding, Status } from '../../api/types'
import { t } from '../../text'
import { StateMark } from '../ui/State'
import { conditionLabel, titleOf } from './describe'
import { FindingsComplete } from './HealthScope'
import './health.css'

const icons = { ok: CircleCheck, warning: TriangleAlert, critical: OctagonAlert }
const known = (state: string) => (state === 'ok' || state === 'critical' ? state : 'warning')

/** A severity as shape, colour and text. With `iconOnly`, only screen readers get the text. */
export function HealthMark({ state, label, title, iconOnly = false }: { state: string; label?: string; title?: string; iconOnly?: boolean }) {
  const severity = known(state)
  const Icon = icons[severity]
  return (
    <span className="health-mark" data-state={severity} title={title}>
      <Icon size={14} aria-hidden />
      <span className={iconOnly ? 'sr' : 'cut'}>{label ?? t(`health.state.${severity}`)}</span>
    </span>
  )
}

/** The health of one object, for a table cell or a heading: its most severe finding, or "Healthy". */
export function ObjectHealth({ findings }: { findings: readonly Finding[] | undefined }) {
  const complete = use(FindingsComplete)
  const first = findings?.[0]
  if (!first) return complete ? <HealthMark state="ok" /> : <span className="quiet" title={t('health.unknown.help')}>{t('health.unknown')}</span>
  return <HealthMark state={severityOf(findings)} label={conditionLabel(first.condition)} title={findings.map(titleOf).join('\n')} />
}

/** The sort and export value of a cell that shows ObjectHealth. `complete` is the value of FindingsComplete. */
export function healthText(findings: readonly Finding[] | undefined, complete: boolean): string {
  return findings?.length || complete ? t(`health.state.${severityOf(findings ?? [])}`) : t('health.unknown')
}

/** The health of a cluster. Until it has responded to a signed-in user, only its reachability is known. */
export function ClusterHealthMark({ cluster, status }: { cluster: Cluster; status: Status | undefined }) {
  if (cluster.state !== 'up' || !cluster.signed_in_as || !status) return <StateMark state={stateWithoutHealth(cluster)} />
  return <HealthMark state={clusterHealth(status).state} />
}
