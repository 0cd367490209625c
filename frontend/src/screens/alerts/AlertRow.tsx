import { Button } from '@mantine/core'
import { useIntegrationsBehind } from '../../api/integrations'
import * as api from '../../api/operations'
import { may } from '../../api/role'
import { useTodo } from '../../api/todo'
import type { Alert, AlertNotification, Cluster } from '../../api/types'
import { actionOf } from '../../shared/health/action'
import { Affected } from '../../shared/health/Affected'
import { FindingCause } from '../../shared/health/FindingCause'
import { listedTitle } from '../../shared/health/listed'
import { href } from '../../shared/router/router'
import { notifyFailure } from '../../shared/ui/notice'
import { severityTone, StatusBadge } from '../../shared/ui/Status'
import { For } from '../../shared/ui/time'
import { t, time } from '../../text'
import { useAlertChange } from './queries'
import { subjectOf } from './subject'

/** An open incident: its cause, who was notified, and its actions. */
export function AlertRow({ cluster, alert, onMute }: { cluster: Cluster; alert: Alert; onMute: () => void }) {
  const change = useAlertChange(cluster.id)
  const subject = subjectOf(alert)
  const { items } = useTodo(cluster)
  const integrations = useIntegrationsBehind(cluster.id, [subject.name])
  const acknowledge = () => change.mutate(() => api.acknowledgeAlert(cluster.id, { id: alert.id }), { onError: notifyFailure })
  return (
    <li className="alert-row">
      <StatusBadge tone={severityTone(alert.severity)} iconOnly />
      <div className="grow">
        <a className="findings-title" href={actionOf(cluster, subject).to}>{listedTitle(subject, items, integrations)}</a>
        <FindingCause cluster={cluster} of={subject} />
        <Affected cluster={cluster} of={alert.affected} />
        {alert.unchecked && <div className="small alert-error">{t('alerts.unchecked', { reason: alert.unchecked })}</div>}
        <div className="row wrap small quiet">
          <For at={alert.since} />
          <a href={href(['c', cluster.id, 'timeline'], { incident: alert.id })} title={alert.id}>{t('alerts.history')}</a>
          {alert.acknowledged_by && <span className="badge" data-tone="accent">{t('alerts.acknowledgedBy', { by: alert.acknowledged_by })}</span>}
          {alert.muted_until && <span className="badge">{t('alerts.mutedUntil', { until: time(alert.muted_until) })}</span>}
          {alert.notifications?.map((one) => <Delivery key={one.notifier} cluster={cluster} of={one} />)}
        </div>
      </div>
      {may(cluster, 'operator') && !alert.acknowledged_by && <Button variant="default" loading={change.isPending} onClick={acknowledge}>{t('alerts.acknowledge')}</Button>}
      {may(cluster, 'operator') && !alert.muted_until && <Button variant="default" onClick={onMute}>{t('alerts.muteOne')}</Button>}
    </li>
  )
}

function Delivery({ cluster, of: { notifier: name, sent_at: sentAt, error } }: { cluster: Cluster; of: AlertNotification }) {
  if (sentAt) return <span className="badge" data-tone="ok" title={time(sentAt)}>{t('alerts.sent', { name })}</span>
  return error ? <a className="bad-text" href={href(['c', cluster.id, 'notifiers'])} title={error}>{t('alerts.notSent', { name })}</a> : <span className="badge">{t('alerts.sending', { name })}</span>
}
