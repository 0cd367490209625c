// Says why a cluster's to-do list may lack items.
import type { ReactNode } from 'react'
import type { ClusterTodo } from '../../api/todo'
import { optionalText, t } from '../../text'

export const isUnknown = ({ coverage }: ClusterTodo): boolean => coverage !== 'complete' && coverage !== 'loading'

export function Unknown({ todo: { coverage, gaps } }: { todo: ClusterTodo }): ReactNode {
  if (coverage === 'complete' || coverage === 'loading') return null
  const sources = gaps.map(({ source }) => optionalText(`todo.source.${source}`) ?? source).join(', ')
  return (
    <div className="quiet">
      {t(`todo.unknown.${coverage}`, { sources })}
      {coverage === 'incomplete' && <details><summary>{t('cause.details')}</summary>{gaps.map((gap) => <div key={gap.source}>{gap.detail}</div>)}</details>}
    </div>
  )
}
