// The item of a SQL channel that has stopped because the positions in its table have restarted.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { href } from '../../shared/router/router'
import { t } from '../../text'
import { type ItemProps, LinkButton } from './parts'

export function PositionReset({ cluster, item: { position, subject }, start, acts }: ItemProps): ReactNode {
  if (!position) return null
  const { table, saved, fell_to: fellTo } = position
  const decide = (from: 'start' | 'saved') => start({ type: 'position', cluster, channel: subject, position, from })
  return (
    <>
      <p>{fellTo ? t('todo.position.fell', { table, saved, fellTo }) : t('todo.position.emptied', { table, saved })}</p>
      <div className="row wrap end">
        <LinkButton to={href(['c', cluster.id, 'd', 'channel', subject])}>{t('todo.position.channel')}</LinkButton>
        {acts && <Button variant="default" onClick={() => decide('saved')}>{t('todo.position.saved')}…</Button>}
        {acts && <Button onClick={() => decide('start')}>{t('todo.position.start')}…</Button>}
      </div>
    </>
  )
}
