// Everything that waits for a person, in all clusters.
import { Button, NativeSelect } from '@mantine/core'
import { CircleCheck } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { type ClusterTodo, itemsOf, useTodos, useWaitingRollouts } from '../../api/todo'
import type { Cluster } from '../../api/types'
import { href, replace, type Route } from '../../shared/router/router'
import { rolloutsOf } from '../../shared/todo/describe'
import type { Task } from '../../shared/todo/task'
import { TaskDialog } from '../../shared/todo/TaskDialog'
import { isUnknown } from '../../shared/todo/Unknown'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Loading } from '../../shared/ui/states'
import { t } from '../../text'
import { ItemCard, RolloutCard } from './Card'
import './cards.css'
import { Gaps } from './Gaps'
import { linkedCluster } from './linkedCluster'
import { MissingItem } from './MissingItem'
import { byUrgency } from './order'

const pageSize = 30

/** About three requests per second, however many clusters there are. */
const pollMs = (clusters: number): number => Math.max(3000, clusters * 300)

export default function Todo({ clusters, route }: { clusters: Cluster[]; route: Route }): ReactNode {
  const { service, item: linked } = route.query
  const chosen = linkedCluster(clusters, route.query.cluster)
  const scope = chosen ? [chosen] : clusters
  const lists = useTodos(scope, pollMs(scope.length))
  const waiting = useWaitingRollouts()
  const [task, setTask] = useState<Task>()
  const [limit, setLimit] = useState(pageSize)
  const listed = byUrgency(lists.flatMap((todo) => (service ? itemsOf(todo.items, service) : todo.items).map((item) => ({ todo, item }))))
  const rows = listed.toSorted((a, b) => Number(b.item.id === linked) - Number(a.item.id === linked))
  const ofScope = chosen ? rolloutsOf(waiting.rollouts, chosen.id) : waiting.rollouts
  const rollouts = service ? [] : ofScope
  const omitted = lists.reduce((sum, one) => sum + one.omitted, 0)
  const [only] = scope
  return (
    <div className="page">
      <PageHeader title={t('todo.heading')} help={t('todo.intro')} command={scope.length === 1 && only && { cluster: only, words: ['todo'] }} />
      <Filter clusters={clusters} chosen={chosen} service={service} />
      {linked && rows[0]?.item.id !== linked && <MissingItem lists={lists} />}
      {rollouts.map((rollout) => <RolloutCard key={rollout.id} rollout={rollout} />)}
      {rows.slice(0, limit).map(({ todo, item }) => <ItemCard key={`${todo.cluster.id} ${item.id}`} cluster={todo.cluster} current={todo.current} item={item} linked={item.id === linked} start={setTask} />)}
      {rows.length > limit && <p><Button variant="default" onClick={() => setLimit(limit + pageSize)}>{t('todo.more', { n: rows.length - limit })}</Button></p>}
      {omitted > 0 && <p className="quiet">{t('todo.omitted', { n: omitted })}</p>}
      <Gaps lists={lists.filter(isUnknown)} />
      {rows.length + rollouts.length === 0 && <Empty lists={lists} rolloutsKnown={waiting.known} filtered={!!(chosen ?? service)} />}
      {task && <TaskDialog task={task} onClose={() => setTask(undefined)} />}
    </div>
  )
}

function Filter({ clusters, chosen, service }: { clusters: Cluster[]; chosen: Cluster | undefined; service: string | undefined }): ReactNode {
  if (clusters.length < 2 && !service) return null
  const choices = [{ value: '', label: t('group.all') }, ...clusters.map(({ id, name }) => ({ value: id, label: name }))]
  return (
    <div className="toolbar">
      {clusters.length > 1 && <NativeSelect aria-label={t('column.cluster')} data={choices} value={chosen?.id ?? ''} onChange={(event) => replace(href(['todo'], { cluster: event.currentTarget.value }))} />}
      {service && <><span>{t('todo.only', { name: service })}</span><Button variant="subtle" onClick={() => replace(href(['todo']))}>{t('list.reset')}</Button></>}
    </div>
  )
}

function Empty({ lists, rolloutsKnown, filtered }: { lists: ClusterTodo[]; rolloutsKnown: boolean; filtered: boolean }): ReactNode {
  if (lists.some((one) => one.coverage === 'loading')) return <Loading />
  if (lists.some(isUnknown) || !rolloutsKnown) return <Blank title={t('todo.noneKnown')} help={t('todo.noneKnown.help')} />
  return (
    <Blank icon={CircleCheck} title={t(filtered ? 'todo.none.filtered' : 'todo.none')} help={t('todo.none.help')}>
      <Button variant="default" component="a" href={href(filtered ? ['todo'] : [])}>{t(filtered ? 'todo.all' : 'todo.home')}</Button>
    </Blank>
  )
}
