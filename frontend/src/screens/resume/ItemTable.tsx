// The items of a paused cluster, with their backlogs.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { useDefinitions } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster, PausedItem } from '../../api/types'
import { targetOf } from '../../shared/activity/summary'
import { href } from '../../shared/router/router'
import { kindName, labelOfID } from '../../shared/ui/kinds'
import { StatusBadge } from '../../shared/ui/Status'
import { plainSpec } from '../../shared/values/binding'
import { number, span, t } from '../../text'
import { keyOf } from './queries'

export function ItemTable({ cluster, items, onResume }: { cluster: Cluster; items: readonly PausedItem[]; onResume: (item: PausedItem) => void }): ReactNode {
  return (
    <div className="backends" role="region" aria-label={t('resume.items')} tabIndex={0}>
      <table className="plain">
        <thead>
          <tr>
            <th>{t('resume.item')}</th>
            <th>{t('resume.state')}</th>
            <th className="right">{t('queues.backlog')}</th>
            <th className="right">{t('queues.oldest')}</th>
            <th className="right">{t('queues.dead')}</th>
            <th><span className="sr">{t('queues.actions')}</span></th>
          </tr>
        </thead>
        <tbody>
          {items.map((item) => <Row key={keyOf(item)} cluster={cluster} item={item} onResume={() => onResume(item)} />)}
        </tbody>
      </table>
    </div>
  )
}

function Row({ cluster, item, onResume }: { cluster: Cluster; item: PausedItem; onResume: () => void }): ReactNode {
  const { kind, name, paused, needs, backlog } = item
  const messages = backlog ? backlog.depth + backlog.delayed : 0
  return (
    <tr>
      <td>{kind === 'cluster' ? t('resume.floating') : <><a href={href(['c', cluster.id, 'd', kind, name])}>{name}</a><div className="quiet small">{kindName(kind)}{kind === 'outgoing' && <Target cluster={cluster} name={name} />}</div></>}</td>
      <td>
        {paused ? <StatusBadge tone="paused" /> : t('resume.resumed')}
        {needs && <div className="quiet small">{t('resume.needs', { names: needs.join(', ') })}</div>}
        {item.own_pause && <div className="quiet small">{t('resume.ownPause')}</div>}
      </td>
      <td className="right">{backlog && number(messages)}</td>
      <td className="right">{backlog && backlog.depth > 0 && span(backlog.oldest_seconds)}</td>
      <td className="right">{backlog && number(backlog.dead_letters)}</td>
      <td className="right">
        {may(cluster, 'admin') && paused && <Button size="compact-xs" variant="default" aria-label={t('resume.named', { name: labelOfID(keyOf(item)) })} onClick={onResume}>{t('resume.action')}</Button>}
      </td>
    </tr>
  )
}

function Target({ cluster, name }: { cluster: Cluster; name: string }): ReactNode {
  const target = targetOf(plainSpec(useDefinitions(cluster.id, 'outgoing').data?.find((one) => one.name === name)))
  return target && `: ${target}`
}
