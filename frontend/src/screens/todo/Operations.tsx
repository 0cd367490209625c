// The items about pauses and nodes, and those of a later release.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { may } from '../../api/role'
import { isIntendedPause } from '../../api/todo'
import { href } from '../../shared/router/router'
import { Explained } from '../../shared/ui/Cause'
import { t } from '../../text'
import { RestoredChannel } from './Backlogs'
import { type ItemProps, LinkButton } from './parts'
import { RunActions } from './Runs'

export function Paused(props: ItemProps): ReactNode {
  const { cluster, item: { reason, subject, cause, detail, role }, start } = props
  const primary = !isIntendedPause(cluster, props.item)
  if (reason === 'runs') return <RunActions {...props} all={['resume']} />
  if (reason === 'backlog' || reason === 'source') return <RestoredChannel {...props} />
  if (reason !== 'cluster' && reason !== 'job' && reason !== 'backup') return <Other {...props} />
  return (
    <>
      <Explained cause={cause} text={detail} />
      <div className="row wrap end">
        {reason === 'job' && <LinkButton to={href(['c', cluster.id, 'jobs', subject])}>{t('health.open.job')}</LinkButton>}
        {reason === 'cluster' && <LinkButton primary={primary} to={href(['c', cluster.id, 'resume'])}>{t('resume.title')}</LinkButton>}
        {reason !== 'cluster' && may(cluster, role) && <Button variant={primary ? 'filled' : 'default'} onClick={() => start({ type: reason, cluster, name: subject })}>{t('todo.action.resume')}</Button>}
      </div>
    </>
  )
}

export function JoinRequest({ cluster, item: { join, subject, role }, start }: ItemProps): ReactNode {
  if (!join) return null
  const decide = (verb: 'approve' | 'refuse') => start({ type: 'join', cluster, request: { id: join.id, code: join.code, name: subject }, verb })
  return (
    <div className="row wrap">
      <div className="grow"><span className="join-code">{join.code}</span> <span className="small quiet">{t('join.from', { address: join.address })}</span></div>
      {may(cluster, role) && <Button onClick={() => decide('approve')}>{t('join.approve')}</Button>}
      {may(cluster, role) && <Button variant="outline" color="red" onClick={() => decide('refuse')}>{t('join.refuse')}</Button>}
    </div>
  )
}

export function Other({ item: { cause, detail } }: ItemProps): ReactNode {
  return <><Explained cause={cause} text={detail} /><p className="quiet">{t('todo.later')}</p></>
}
