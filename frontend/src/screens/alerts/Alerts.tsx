// The open incidents, the active mutes and the latest events.
import { Button } from '@mantine/core'
import { BellOff, CircleCheck } from 'lucide-react'
import { useState } from 'react'
import * as api from '../../api/operations'
import { useDefinitions } from '../../api/queries'
import { may } from '../../api/role'
import type { Alert, AlertMute, Cluster } from '../../api/types'
import { useHealth } from '../../shared/health/useHealth'
import { href } from '../../shared/router/router'
import { notifyFailure } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Panel } from '../../shared/ui/Panel'
import { most, Rest } from '../../shared/ui/Rest'
import { Blank, Shown } from '../../shared/ui/states'
import { t, time } from '../../text'
import { AlertRow } from './AlertRow'
import { EventList } from './EventList'
import { MuteDialog } from './MuteDialog'
import { useAlertChange, useAlerts } from './queries'
import { scopeOf } from './subject'
import './alerts.css'

export default function Alerts({ cluster }: { cluster: Cluster }) {
  const alerts = useAlerts(cluster.id)
  const [muting, setMuting] = useState<{ alert?: Alert }>()
  return (
    <div className="page">
      <PageHeader title={t('place.alerts')} help={t('alerts.help')} command={{ cluster, words: ['alerts'] }}>
        {alerts.data && may(cluster, 'operator') && <Button variant="default" leftSection={<BellOff size={14} aria-hidden />} onClick={() => setMuting({})}>{t('alerts.muteAll')}</Button>}
      </PageHeader>
      <Shown of={alerts}>
        {({ items, mutes, warning }) => (
          <>
            {warning && <div className="box warn" role="status">{warning}</div>}
            <NoNotifier cluster={cluster} />
            <Panel title={t('alerts.firing')}>
              {items.length === 0
                ? <NoAlerts cluster={cluster} />
                : <ul className="findings">{items.slice(0, most).map((one) => <AlertRow key={one.id} cluster={cluster} alert={one} onMute={() => setMuting({ alert: one })} />)}</ul>}
              <Rest all={items.length} />
            </Panel>
            {mutes.length > 0 && <Panel title={t('alerts.mutes')}><ul className="findings">{mutes.map((one) => <MuteRow key={one.id} cluster={cluster} mute={one} />)}</ul></Panel>}
            <Panel title={t('alerts.recent')} actions={<a href={href(['c', cluster.id, 'timeline'])}>{t('alerts.allEvents')}</a>}><EventList cluster={cluster} limit={8} /></Panel>
          </>
        )}
      </Shown>
      {muting && <MuteDialog cluster={cluster} alert={muting.alert} onClose={() => setMuting(undefined)} />}
    </div>
  )
}

/** Findings can exist without alerts: their rule waits, or never fires. */
function NoAlerts({ cluster }: { cluster: Cluster }) {
  const health = useHealth(cluster)
  const n = (health?.findings.length ?? 0) + (health?.omitted ?? 0)
  return (
    <Blank icon={CircleCheck} title={t('alerts.none')} help={t('alerts.none.help')}>
      {n > 0 && <p className="quiet"><a href={href(['c', cluster.id])}>{t('alerts.pending', { n })}</a></p>}
      <a href={href(['c', cluster.id, 'alert-rules'])}>{t('alerts.viewRules')}</a>
    </Blank>
  )
}

function NoNotifier({ cluster }: { cluster: Cluster }) {
  const notifiers = useDefinitions(cluster.id, 'notifier')
  if (notifiers.data?.length !== 0) return null
  return <div className="box">{t('alerts.noNotifier')} <a href={href(['c', cluster.id, 'notifiers'])}>{t('alerts.addNotifier')}</a></div>
}

function MuteRow({ cluster, mute }: { cluster: Cluster; mute: AlertMute }) {
  const change = useAlertChange(cluster.id)
  const unmute = () => change.mutate(() => api.unmuteAlerts(cluster.id, { id: mute.id }), { onError: notifyFailure })
  return (
    <li>
      <BellOff size={14} className="quiet" aria-hidden />
      <div className="grow">
        <div className="findings-title">{scopeOf(mute)}</div>
        <div className="small quiet">{[mute.from && t('alerts.mutedFrom', { from: time(mute.from) }), t('alerts.mutedBy', { until: time(mute.until), by: mute.by }), mute.reason].filter(Boolean).join(' · ')}</div>
      </div>
      {may(cluster, 'operator') && <Button variant="default" loading={change.isPending} onClick={unmute}>{t('alerts.unmute')}</Button>}
    </li>
  )
}
