// The clusters whose list is missing or incomplete, with the findings that hint at open items.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import type { ClusterTodo } from '../../api/todo'
import type { Finding } from '../../api/types'
import { StartButton } from '../../shared/demo/local'
import { FindingList } from '../../shared/health/FindingList'
import { href } from '../../shared/router/router'
import { Unknown } from '../../shared/todo/Unknown'
import { Panel } from '../../shared/ui/Panel'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'

const needPerson = new Set(['unresolved', 'unknown_outcome', 'workflow_parked', 'workflow_failed', 'workflow_paused', 'input_changed', 'decision_needed', 'paused'])

function knownFindings({ cluster, items, current }: ClusterTodo): Finding[] {
  const health = cluster.status?.status.health
  if (!health || !cluster.signed_in_as || cluster.unsupported || current || items.length > 0) return []
  return health.findings.filter((one) => needPerson.has(one.condition))
}

export function Gaps({ lists }: { lists: ClusterTodo[] }): ReactNode {
  if (lists.length === 0) return null
  return <Panel title={t('todo.gaps')}><ul className="todo-rows">{lists.map((todo) => <Gap key={todo.cluster.id} todo={todo} />)}</ul></Panel>
}

function Gap({ todo }: { todo: ClusterTodo }): ReactNode {
  const { cluster, coverage } = todo
  const findings = knownFindings(todo)
  return (
    <li>
      <div className="grow">
        <strong>{cluster.name}</strong>
        <Unknown todo={todo} />
        {findings.length > 0 && cluster.state !== 'up' && <div className="small quiet">{t('overview.lastKnown')}: <Ago at={cluster.status?.at} /></div>}
        {findings.length > 0 && <FindingList cluster={cluster} findings={findings} />}
      </div>
      {coverage === 'stopped' && <StartButton cluster={cluster} />}
      <Button variant="default" component="a" href={href(['c', cluster.id])}>{t(coverage === 'signedOut' ? 'signIn.title' : 'todo.action.open')}<span className="sr"> {cluster.name}</span></Button>
    </li>
  )
}
