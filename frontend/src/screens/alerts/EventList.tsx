import { Button } from '@mantine/core'
import { History } from 'lucide-react'
import { useKnownIntegrations } from '../../api/integrations'
import type { AlertEvent, Cluster } from '../../api/types'
import { href } from '../../shared/router/router'
import { Blank, Shown } from '../../shared/ui/states'
import { At } from '../../shared/ui/time'
import { t } from '../../text'
import { EventDetails } from './EventDetails'
import { useEvents } from './queries'
import { objectLabel, scopeOf, splitObject } from './subject'

const types = ['fired', 'resolved', 'acknowledged', 'muted', 'unmuted', 'notified', 'notify_failed'] as const

/** Alert events, newest first. With `paged`, older ones can be loaded. */
export function EventList({ cluster, incident, limit, paged = false }: { cluster: Cluster; incident?: string | undefined; limit: number; paged?: boolean }) {
  const events = useEvents(cluster.id, incident, limit)
  return (
    <Shown of={events}>
      {({ pages }) => {
        const items = pages.flatMap((page) => page.items)
        if (items.length === 0) return <Blank icon={History} title={t('alerts.events.none')}><p className="quiet">{t('alerts.events.help')}</p>{paged && <a href={href(['c', cluster.id, 'alerts'])}>{t('place.alerts')}</a>}</Blank>
        return (
          <>
            <table className="plain alert-events">
              <thead><tr><th>{t('alerts.events.time')}</th><th>{t('alerts.events.event')}</th><th>{t('alerts.events.subject')}</th><th>{t('alerts.events.details')}</th></tr></thead>
              <tbody>{items.map((one) => <EventRow key={one.id} cluster={cluster} event={one} />)}</tbody>
            </table>
            {paged && events.hasNextPage && <div><Button variant="default" loading={events.isFetchingNextPage} onClick={() => void events.fetchNextPage()}>{t('alerts.events.older')}</Button></div>}
          </>
        )
      }}
    </Shown>
  )
}

function toneOf({ type, severity }: AlertEvent): string | undefined {
  if (type === 'fired') return severity
  if (type === 'notify_failed') return 'critical'
  return type === 'resolved' ? 'ok' : undefined
}

function EventRow({ cluster, event }: { cluster: Cluster; event: AlertEvent }) {
  const type = types.find((one) => one === event.type)
  const object = event.object ?? ''
  const integrations = useKnownIntegrations(cluster.id, splitObject(object).kind === 'service').data?.items
  return (
    <tr>
      <td><At at={event.at} /></td>
      <td><span className="badge" data-tone={toneOf(event)}>{type ? t(`alerts.event.${type}`) : event.type}</span></td>
      <td>{event.incident ? <a href={href(['c', cluster.id, 'timeline'], { incident: event.incident })}>{objectLabel(object, integrations)}</a> : scopeOf(event)}</td>
      <td className="quiet"><EventDetails event={event} /></td>
    </tr>
  )
}
