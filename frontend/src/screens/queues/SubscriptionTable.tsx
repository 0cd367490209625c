// The backlog of each subscription, with its actions.
import { Button } from '@mantine/core'
import { useState } from 'react'
import { may, sees } from '../../api/role'
import type { Cluster, Subscription } from '../../api/types'
import { PurgeDialog } from '../../shared/messages/PurgeDialog'
import { messagesAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { most, Rest } from '../../shared/ui/Rest'
import { StatusBadge } from '../../shared/ui/Status'
import { number, span, t } from '../../text'
import { PublishDialog } from './PublishDialog'

/** The kind and name behind a subscription. A pull subscription is listed as `pubsub/CLIENT/TOPIC`. */
const definitionOf = (channel: string): string[] => (channel.includes('/') ? channel.split('/', 2) : ['channel', channel])

export function SubscriptionTable({ cluster, list }: { cluster: Cluster; list: readonly Subscription[] }) {
  const [publishing, setPublishing] = useState<string>()
  const [purging, setPurging] = useState<Subscription>()
  return (
    <div className="backends" role="region" aria-label={t('queues.topics')} tabIndex={0}>
      <table className="plain">
        <thead>
          <tr>
            <th>{t('queues.topic')}</th>
            <th>{t('messages.channel')}</th>
            <th className="right">{t('queues.backlog')}</th>
            <th className="right">{t('queues.delayed')}</th>
            <th className="right">{t('queues.oldest')}</th>
            <th className="right" title={t('queues.rates.help')}>{t('queues.rates')}</th>
            <th className="right">{t('queues.dead')}</th>
            <th><span className="sr">{t('queues.actions')}</span></th>
          </tr>
        </thead>
        <tbody>
          {[...list].sort((a, b) => Number(b.depth > 0) - Number(a.depth > 0)).slice(0, most).map((one) => (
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
                {one.depth + one.delayed > 0 && may(cluster, 'admin') && (
                  <Button size="compact-xs" variant="default" onClick={() => setPurging(one)}>{t('queues.purge')}</Button>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <Rest all={list.length} />
      {publishing && <PublishDialog cluster={cluster} topic={publishing} onClose={() => setPublishing(undefined)} />}
      {purging && <PurgeDialog cluster={cluster} of={purging} onClose={() => setPurging(undefined)} />}
    </div>
  )
}

function DeadLetters({ cluster, of }: { cluster: Cluster; of: Subscription }) {
  if (of.dead_letters === 0) return number(0)
  if (!sees(cluster, 'support')) return <span className="bad-text">{number(of.dead_letters)}</span>
  return <a className="bad-text" href={messagesAt(cluster.id, { unresolved: 'true', channel: of.channel || undefined })}>{number(of.dead_letters)}</a>
}
