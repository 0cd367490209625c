// The backlog of each subscription, with its actions.
import { Button } from '@mantine/core'
import { useState } from 'react'
import { may, sees } from '../../api/role'
import type { Cluster, Subscription } from '../../api/types'
import { type SortedColumn, SortedTable } from '../../shared/list/SortedTable'
import { PurgeDialog } from '../../shared/messages/PurgeDialog'
import { messagesAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { MoveBacklog } from '../../shared/todo/MoveBacklog'
import { most, Rest } from '../../shared/ui/Rest'
import { StatusBadge } from '../../shared/ui/Status'
import { number, span, t } from '../../text'
import { PublishDialog } from './PublishDialog'

/** The kind and name behind a subscription. A pull subscription is listed as `pubsub/CLIENT/TOPIC`. */
const definitionOf = (channel: string): string[] => (channel.includes('/') ? channel.split('/', 2) : ['channel', channel])

const columns = (): SortedColumn<Subscription>[] => [
  { id: 'topic', title: t('queues.topic'), value: (one) => one.topic },
  { id: 'channel', title: t('messages.channel'), value: (one) => one.channel },
  { id: 'backlog', title: t('queues.backlog'), align: 'right', value: (one) => one.depth },
  { id: 'delayed', title: t('queues.delayed'), align: 'right', value: (one) => one.delayed },
  { id: 'oldest', title: t('queues.oldest'), align: 'right', value: (one) => (one.depth > 0 ? one.oldest_seconds : undefined) },
  { id: 'rates', title: t('queues.rates'), help: t('queues.rates.help'), align: 'right', value: (one) => one.in_per_second },
  { id: 'dead', title: t('queues.dead'), align: 'right', value: (one) => one.dead_letters },
]

export function SubscriptionTable({ cluster, list }: { cluster: Cluster; list: readonly Subscription[] }) {
  const [publishing, setPublishing] = useState<string>()
  const [moving, setMoving] = useState<Subscription>()
  const [purging, setPurging] = useState<Subscription>()
  const backlogFirst = list.toSorted((a, b) => Number(b.depth > 0) - Number(a.depth > 0))
  return (
    <div className="backends" role="region" aria-label={t('queues.topics')} tabIndex={0}>
      <SortedTable rows={backlogFirst} columns={columns()} actions>
        {(sorted) => sorted.slice(0, most).map((one) => (
          <tr key={one.id}>
            <td>{one.topic || <span className="quiet">{t('queues.async')}</span>}</td>
            <td>
              {one.channel && <a href={href(['c', cluster.id, 'd', ...definitionOf(one.channel)])}>{one.channel}</a>}{' '}
              {one.paused && <StatusBadge tone="paused" />}
              {one.state !== 'active' && <span className="small warn-text">{t(one.state === 'disabled' ? 'queues.disabled' : 'queues.orphaned')}</span>}
            </td>
            <td className="right">{number(one.depth)}</td>
            <td className="right">{number(one.delayed)}</td>
            <td className="right">{one.depth > 0 ? span(one.oldest_seconds) : '–'}</td>
            <td className="right">{number(one.in_per_second, 1)} · {number(one.out_per_second, 1)}</td>
            <td className="right"><DeadLetters cluster={cluster} of={one} /></td>
            <td className="right">
              {one.topic && one.state !== 'orphaned' && may(cluster, 'operator') && (
                <Button size="compact-xs" variant="default" onClick={() => setPublishing(one.topic)}>{t('queues.publish')}</Button>
              )}{' '}
              {one.state === 'orphaned' && one.depth + one.delayed > 0 && may(cluster, 'admin') && (
                <Button size="compact-xs" variant="default" onClick={() => setMoving(one)}>{t('todo.action.move')}</Button>
              )}{' '}
              {one.depth + one.delayed > 0 && may(cluster, 'admin') && (
                <Button size="compact-xs" variant="default" onClick={() => setPurging(one)}>{t('queues.purge')}</Button>
              )}
            </td>
          </tr>
        ))}
      </SortedTable>
      <Rest all={list.length} />
      {publishing && <PublishDialog cluster={cluster} topic={publishing} onClose={() => setPublishing(undefined)} />}
      {moving && <MoveBacklog cluster={cluster} of={moving} onClose={() => setMoving(undefined)} />}
      {purging && <PurgeDialog cluster={cluster} of={purging} onClose={() => setPurging(undefined)} />}
    </div>
  )
}

function DeadLetters({ cluster, of }: { cluster: Cluster; of: Subscription }) {
  if (of.dead_letters === 0) return number(0)
  if (!sees(cluster, 'support')) return <span className="bad-text">{number(of.dead_letters)}</span>
  return <a className="bad-text" href={messagesAt(cluster.id, { unresolved: 'true', channel: of.channel || undefined })}>{number(of.dead_letters)}</a>
}
