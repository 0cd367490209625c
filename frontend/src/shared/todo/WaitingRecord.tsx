// A record that waits for an approval, as an entry of a list.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { may } from '../../api/role'
import type { Cluster, TodoRecord } from '../../api/types'
import { t } from '../../text'
import { Age } from './Age'
import type { Task } from './task'

interface Props {
  cluster: Cluster
  integration: string
  record: Omit<TodoRecord, 'keys'>
  /** The records that are shown, including this one. */
  listed: readonly Omit<TodoRecord, 'keys'>[]
  showsAge: boolean
  start: (task: Task) => void
}

export function WaitingRecord({ cluster, integration, record: { id, file, line, cause, question }, listed, showsAge, start }: Props): ReactNode {
  if (!question) return null
  const hasEqual = listed.some((other) => other.id !== id && other.question?.version === question.version)
  const warning = question.equal_approved ? 'approval.equalApproved' : hasEqual && 'approval.equal'
  const decide = (verb: 'approve' | 'decline') => start({ type: 'approval', cluster, integration, id, question, verb })
  return (
    <li>
      <div className="grow">
        <div className="todo-ask">{question.text}</div>
        {cause?.code === 'record_absent' && <div className="small warn-text">{t('approval.absent')}</div>}
        {warning && <div className="small warn-text">{t(warning)}</div>}
        <div className="row wrap small quiet">{[file, t('todo.line', { n: line })].filter(Boolean).join(' · ')}{showsAge && <Age since={question.since} due={question.due} />}</div>
      </div>
      {may(cluster, 'operator') && (
        <>
          <Button variant="subtle" color="gray" onClick={() => start({ type: 'record', cluster, integration, id, file, awaitsApproval: true })}>{t('correct.open')}</Button>
          <Button variant="outline" color="red" onClick={() => decide('decline')}>{t('approval.decline')}…</Button>
          <Button onClick={() => decide('approve')}>{t('approval.approve')}…</Button>
        </>
      )}
    </li>
  )
}
