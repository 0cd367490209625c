// The cluster's to-do items. They have no content here, because reading it is audited.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { useIntegrationsBehind } from '../../api/integrations'
import { may } from '../../api/role'
import { type ClusterTodo, openItems } from '../../api/todo'
import type { Rollout } from '../../api/types'
import { todoAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { Age } from '../../shared/todo/Age'
import { actionText, rolloutTitle, titleOf } from '../../shared/todo/describe'
import { Unknown } from '../../shared/todo/Unknown'
import { Panel } from '../../shared/ui/Panel'
import { t } from '../../text'

const shownItems = 5

export default function Decisions({ todo, rollouts }: { todo: ClusterTodo; rollouts: Rollout[] }): ReactNode {
  const { cluster, omitted } = todo
  const integrations = useIntegrationsBehind(cluster.id, todo.items.map((one) => one.subject))
  const rows = [
    ...rollouts.map((one) => ({ id: one.id, title: rolloutTitle(one), since: one.created, due: undefined, label: t('todo.action.review'), to: href(['rollouts', one.id]) })),
    ...openItems(todo).map((one) => ({ id: one.id, title: titleOf(one, integrations), since: one.since, due: one.due, label: may(cluster, one.role) ? actionText(one) : t('todo.action.open'), to: todoAt(cluster.id, one.service ?? one.subject) })),
  ]
  const more = rows.length - shownItems + omitted
  return (
    <Panel title={t('todo.heading')} actions={more > 0 && <a href={todoAt(cluster.id)}>{t('todo.more', { n: more })}</a>}>
      <ul className="todo-rows">
        {rows.slice(0, shownItems).map(({ id, title, since, due, label, to }) => (
          <li key={id}>
            <div className="grow findings-title">{title}</div>
            <Age since={since} due={due} />
            <Button component="a" href={to} variant="default" aria-label={`${label}: ${title}`}>{label}</Button>
          </li>
        ))}
      </ul>
      <Unknown todo={todo} />
    </Panel>
  )
}
