// One item of the list: its subject, cluster, age and deadline, and the parts that complete it.
import { Button } from '@mantine/core'
import { type ComponentType, memo, type ReactNode } from 'react'
import { useIntegrationsBehind } from '../../api/integrations'
import { may, sees } from '../../api/role'
import { isIntendedPause } from '../../api/todo'
import type { Cluster, Rollout, TodoItem } from '../../api/types'
import { href } from '../../shared/router/router'
import { Age } from '../../shared/todo/Age'
import { helpOf, rolloutTitle, titleOf, waitingTargets } from '../../shared/todo/describe'
import type { Task } from '../../shared/todo/task'
import { ClusterTile } from '../../shared/ui/ClusterTile'
import { roleName, t } from '../../text'
import { AffectedInputs } from './AffectedInputs'
import { OrphanedBacklog, RestoredChannel } from './Backlogs'
import { JobRuns } from './JobRuns'
import { ChangedInput, FailedMessages, Outcomes, Records } from './Messages'
import { JoinRequest, Other, Paused } from './Operations'
import type { ItemProps } from './parts'
import { PositionReset } from './PositionReset'
import { useOrphanedRecords } from './queries'
import { RecordApprovals } from './RecordApprovals'
import { Removal } from './Removal'
import { Approvals, FailedRuns, ParkedRuns } from './Runs'
import { Setting } from './Setting'
import { UnconfirmedKeys } from './UnconfirmedKeys'
import { Withheld } from './Withheld'

const bodies: Readonly<Record<string, ComponentType<ItemProps>>> = {
  approval: Approvals, outcome: Outcomes, job_run: JobRuns, position_reset: PositionReset,
  parked_run: ParkedRuns, failed_runs: FailedRuns, record_approval: RecordApprovals, rejected_records: Records,
  changed_input: ChangedInput, failed_messages: FailedMessages, removal: Removal, paused: Paused, join_request: JoinRequest,
  backlog: OrphanedBacklog, request_ids: RestoredChannel,
  setting: Setting, not_removed: Withheld, unconfirmed_keys: UnconfirmedKeys, affected_inputs: AffectedInputs,
}

interface CardProps {
  cluster: Cluster
  /** False if the cluster's list is outdated. */
  current: boolean
  item: TodoItem
  /** A notification links to it. */
  linked?: boolean
  start: (task: Task) => void
}

/** It is memoized, because the list renders again whenever any cluster responds. */
export const ItemCard = memo(function ItemCard({ cluster, current, item, linked = false, start }: CardProps): ReactNode {
  const Body = bodies[item.kind] ?? Other
  const title = titleOf(item, useIntegrationsBehind(cluster.id, [item.subject]))
  const help = useOrphanedRecords(cluster, item) ? t('todo.help.removedIntegration') : helpOf(item)
  return (
    <article className="panel todo-card" data-kind={item.kind} aria-current={linked || undefined}>
      {linked && <div className="small quiet">{t('todo.linked')}</div>}
      <div className="row wrap">
        <h2 className="grow">{title}</h2>
        <a className="todo-cluster" href={href(['c', cluster.id])}><ClusterTile cluster={cluster} />{cluster.name}</a>
        <Age since={item.since} due={item.due} />
      </div>
      <p className="quiet">{isIntendedPause(cluster, item) ? t('resume.copy.item', { name: cluster.copy_of ?? '' }) : help}</p>
      {item.waiting && <p>{t('todo.queue.waiting', { n: item.waiting })}</p>}
      {!current && <p className="warn-text">{t('todo.outdated')}</p>}
      {current && sees(cluster, 'support') && <Body cluster={cluster} item={item} start={start} acts={may(cluster, 'operator')} />}
      {current && !may(cluster, item.role) && <p className="small quiet">{sees(cluster, item.role) ? t('todo.readOnly') : t('role.needs', { role: roleName(item.role) })}</p>}
    </article>
  )
})

export function RolloutCard({ rollout }: { rollout: Rollout }): ReactNode {
  const targets = waitingTargets(rollout)
  const state = ['failed', 'unverified', 'stopped'].find((one) => !rollout.reverting && targets.some((target) => target.state === one))
  const help = state === 'failed' ? 'todo.rollout.failed' : state === 'stopped' ? 'rehearsal.gate.todo' : 'todo.rollout.unverified'
  return (
    <article className="panel todo-card" data-kind="rollout">
      <div className="row wrap">
        <h2 className="grow">{rolloutTitle(rollout)}</h2>
        <span>{targets.slice(0, 3).map((one) => one.name).join(', ')}{targets.length > 3 && ` +${targets.length - 3}`}</span>
        <Age since={rollout.created} />
      </div>
      <p className="quiet">{t(state ? help : 'todo.rollout.pending')}</p>
      <div className="row end"><Button component="a" href={href(['rollouts', rollout.id])}>{t('todo.action.review')}</Button></div>
    </article>
  )
}
