// The items about orphaned backlogs, and about the channels whose work a restore does not know.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { may } from '../../api/role'
import { href } from '../../shared/router/router'
import { t, time } from '../../text'
import { type ItemProps, LinkButton } from './parts'

export function OrphanedBacklog({ cluster, item: { backlog, role }, start }: ItemProps): ReactNode {
  if (!backlog) return null
  const acts = may(cluster, role)
  const revertible = may(cluster, 'developer') ? backlog.deleted_in : undefined
  return (
    <>
      {backlog.deleted_in && <p>{t('todo.backlog.deleted', { revision: String(backlog.deleted_in) })}</p>}
      <div className="row wrap end">
        {revertible
          ? <LinkButton to={href(['c', cluster.id, 'history', String(revertible), 'revert'])}>{t('revertRevision.open', { n: revertible })}</LinkButton>
          : <LinkButton to={href(['c', cluster.id, 'history'])}>{t('place.history')}</LinkButton>}
        {acts && <Button variant="default" onClick={() => start({ type: 'purge', cluster, of: backlog })}>{t('queues.purge')}…</Button>}
        {acts && <Button onClick={() => start({ type: 'move', cluster, of: backlog })}>{t('todo.action.move')}…</Button>}
      </div>
    </>
  )
}

export function RestoredChannel({ cluster, item: { kind, reason, lost, subject, count, role }, start }: ItemProps): ReactNode {
  if (!lost) return null
  const decisions = kind === 'request_ids' ? (['dismiss'] as const) : reason === 'source' ? (['continue'] as const) : (['discard', 'deliver'] as const)
  return (
    <>
      <p>{lost.from ? t('todo.lost', { from: time(lost.from), to: time(lost.to) }) : t('todo.lost.before', { to: time(lost.to) })}</p>
      <div className="row wrap end">
        {may(cluster, role) && decisions.map((decision) => (
          <Button key={decision} variant="default" onClick={() => start({ type: 'restored', cluster, channel: subject, count, decision })}>{t(`todo.restoredChannel.${decision}`)}…</Button>
        ))}
      </div>
    </>
  )
}
