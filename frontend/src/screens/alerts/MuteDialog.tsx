import { NativeSelect, TextInput } from '@mantine/core'
import { useState } from 'react'
import * as api from '../../api/operations'
import type { Alert, Cluster, MuteRequest } from '../../api/types'
import { instantOf, ownZone, wallTime } from '../../shared/jobs/zones'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Failed } from '../../shared/ui/states'
import { TimeInput } from '../../shared/ui/TimeInput'
import { span, t } from '../../text'
import { useAlertChange } from './queries'
import { scopeOf } from './subject'

const hours = [1, 4, 12, 24, 72, 168]

/** Mutes one alert, its rule or its object; without an alert, everything. */
export function MuteDialog({ cluster, alert, onClose }: { cluster: Cluster; alert: Alert | undefined; onClose: () => void }) {
  const scopes: Pick<MuteRequest, 'rule' | 'object'>[] = alert ? [{ rule: alert.rule, object: alert.object }, { object: alert.object }, { rule: alert.rule }] : [{}]
  const [scope, setScope] = useState(0)
  const [duration, setDuration] = useState('1h')
  const [reason, setReason] = useState('')
  // Undefined starts now, and an empty time is incomplete.
  const [from, setFrom] = useState<string>()
  const zone = ownZone()
  const change = useAlertChange(cluster.id)
  const body: MuteRequest = { ...scopes[scope], ...(from && { from: new Date(instantOf(zone, from)).toISOString() }), for: duration, ...(reason !== '' && { reason }) }
  const flags = Object.entries(body).flatMap(([name, value]) => [`--${name}`, String(value)])
  return (
    <Confirm
      calm title={t('alerts.mute.title')} action={t('alerts.mute')} busy={change.isPending} ready={from !== ''} onClose={onClose}
      aside={<CopyCommand cluster={cluster} words={['alerts', 'mute', ...flags]} />}
      onConfirm={() => change.mutate(() => api.muteAlerts(cluster.id, { body }), { onSuccess: onClose })}
    >
      <p className="quiet">{t('alerts.mute.help')}</p>
      <NativeSelect mb="sm" label={t('alerts.mute.scope')} value={scope} data={scopes.map((one, i) => ({ value: String(i), label: scopeOf(one) }))} onChange={(event) => setScope(Number(event.currentTarget.value))} />
      <NativeSelect
        mb="sm" label={t('alerts.mute.start')} value={from === undefined ? 'now' : 'later'} data={[{ value: 'now', label: t('alerts.mute.start.now') }, { value: 'later', label: t('alerts.mute.start.later') }]}
        onChange={(event) => setFrom(event.currentTarget.value === 'now' ? undefined : wallTime(zone, Date.now() + 3_600_000))}
      />
      {from !== undefined && <TimeInput mb="sm" withDate label={t('alerts.mute.time', { zone })} value={from} onChange={setFrom} />}
      <NativeSelect mb="sm" label={t('alerts.mute.for')} value={duration} data={hours.map((n) => ({ value: `${n}h`, label: span(n * 3600) }))} onChange={(event) => setDuration(event.currentTarget.value)} />
      <TextInput mb="sm" data-autofocus label={t('alerts.mute.reason')} value={reason} onChange={(event) => setReason(event.currentTarget.value)} />
      {change.isError && <Failed error={change.error} />}
    </Confirm>
  )
}
