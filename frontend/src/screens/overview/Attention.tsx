import { CircleCheck } from 'lucide-react'
import { severityOf } from '../../api/findings'
import type { Cluster, ClusterHealth, TodoItem } from '../../api/types'
import { FindingList } from '../../shared/health/FindingList'
import { isListed } from '../../shared/health/listed'
import { Panel } from '../../shared/ui/Panel'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'

interface Props {
  cluster: Cluster
  health: ClusterHealth
  /** When the health was read. */
  at: string
  /** The to-do items on the same page. Their findings are not repeated. */
  listed: readonly TodoItem[]
  nothingToDo: boolean
}

/** The findings of a cluster, or an all-clear. */
export function Attention({ cluster, health, at, listed, nothingToDo }: Props) {
  const { findings: all, omitted = 0, unchecked = [] } = health
  const findings = all.filter((one) => !isListed(one, listed))
  const count = findings.length + omitted
  const stale = cluster.state !== 'up'
  const notes = (
    <>
      {stale && <p className="overview-note">{t('overview.lastKnown')}: <Ago at={at} /></p>}
      {unchecked.length > 0 && <p className="overview-note" title={unchecked.join(', ')}>{t('overview.unchecked')}</p>}
    </>
  )
  if (count === 0 && all.length > 0) return notes
  if (count === 0) {
    const clear = nothingToDo ? 'overview.clear' : 'overview.healthy'
    return (
      <section className="panel overview-clear" data-stale={stale || undefined}>
        <CircleCheck size={16} aria-hidden />
        <div><h2>{t(stale ? 'overview.clear.stale' : clear)}</h2>{notes}</div>
      </section>
    )
  }
  return (
    <Panel title={t('overview.attention')} actions={<span className="badge" data-tone={severityOf(findings) === 'critical' ? 'critical' : 'warning'}>{t('health.count', { n: count })}</span>}>
      <FindingList cluster={cluster} findings={findings} omitted={omitted} limit={5} />
      {notes}
    </Panel>
  )
}
