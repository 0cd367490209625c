// What the bodies of all kinds of items share.
import { Button } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import type { Cluster, TodoItem } from '../../api/types'
import type { Task } from '../../shared/todo/task'
import { t } from '../../text'

export interface ItemProps {
  cluster: Cluster
  item: TodoItem
  start: (task: Task) => void
  /** Whether the account may act as an operator. */
  acts: boolean
}

const shownFirst = 3

/** The runs, outcomes or records of an item. `total` includes those that the item does not name. */
export function Entries({ total, children }: { total: number; children: ReactNode[] }): ReactNode {
  const [expanded, setExpanded] = useState(false)
  const shown = expanded ? children : children.slice(0, shownFirst)
  const folded = children.length - shown.length
  return (
    <ul className="todo-rows">
      {shown}
      {folded > 0 && <li><button type="button" className="link" onClick={() => setExpanded(true)}>{t('todo.more', { n: folded })}</button></li>}
      {folded === 0 && total > shown.length && <li className="small quiet">{t('todo.omitted', { n: total - shown.length })}</li>}
    </ul>
  )
}

export function LinkButton({ to, primary = false, children }: { to: string; primary?: boolean; children: ReactNode }): ReactNode {
  return <Button component="a" href={to} variant={primary ? 'filled' : 'default'}>{children}</Button>
}
