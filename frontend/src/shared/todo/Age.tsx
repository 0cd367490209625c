import type { ReactNode } from 'react'
import { t } from '../../text'
import { For, In } from '../ui/time'
import './todo.css'

/** How long something has waited, and its deadline. */
export function Age({ since, due }: { since?: string | undefined; due?: string | undefined }): ReactNode {
  return (
    <span className="small quiet todo-age">
      {since && <span>{t('todo.waiting')} <For at={since} /></span>}
      {due && <span className="warn-text">{t('todo.due')} <In at={due} /></span>}
    </span>
  )
}
