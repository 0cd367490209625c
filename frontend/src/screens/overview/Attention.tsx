import { CircleCheck } from 'lucide-react'
import { clusterHealth } from '../../api/findings'
import type { Cluster, Status } from '../../api/types'
import { FindingList } from '../../shared/health/FindingList'
import { Panel } from '../../shared/ui/Panel'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'

/** The findings of a cluster, or an all-clear. The status was read at the given time. */
export function Attention({ cluster, status, at, nothingToDo }: { cluster: Cluster; status: Status; at: string; nothingToDo: boolean }) {
  const { findings, omitted = 0, unchecked = [], state } = clusterHealth(status)
  const count = findings.length + omitted
  const stale = cluster.state !== 'up'
  const notes = (
    <>
      {stale && <p className="overview-note">{t('overview.lastKnown')}: <Ago at={at} /></p>}
      {unchecked.length > 0 && <p className="overview-note" title={unchecked.join(', ')}>{t('overview.unchecked')}</p>}
      {!status.health && <p className="overview-note">{t('overview.earlierRelease')}</p>}
    </>
  )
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
    <Panel title={t('overview.attention')} actions={<span className="badge" data-tone={state === 'critical' ? 'critical' : 'warning'}>{t('health.count', { n: count })}</span>}>
      <FindingList cluster={cluster} findings={findings} omitted={omitted} limit={5} />
      {notes}
    </Panel>
  )
}
