// The running work that a drain, a restart or an upgrade waits for, and the choice to interrupt it.
import { Checkbox } from '@mantine/core'
import type { ReactNode } from 'react'
import type { RunningWork } from '../../api/types'
import { t } from '../../text'
import { For } from '../ui/time'
import { itemText, showsDuration } from './runningWork'

/** Names each item. Requests that are not in a service have no name, so the status alone counts them. */
export function WorkList({ work }: { work: RunningWork | undefined }): ReactNode {
  const named = work?.items.filter((item) => item.kind !== 'request' || item.service) ?? []
  if (!work || named.length === 0) return null
  const omitted = work.count - work.items.reduce((sum, item) => sum + item.count, 0)
  return (
    <ul className="small" aria-label={t('work.title')} style={{ margin: 0, flexBasis: '100%' }}>
      {named.map((item) => (
        <li key={[item.kind, item.name, item.service].join(' ')}>
          {itemText(item)}
          {item.service && <span className="quiet"> → {item.service}</span>}
          {item.detail && <> · <code>{item.detail}</code></>}
          {item.since && showsDuration(item) && <span className="quiet"> · <For at={item.since} /></span>}
        </li>
      ))}
      {omitted > 0 && <li>{t('health.more', { n: omitted })}</li>}
    </ul>
  )
}

export function InterruptChoice({ checked, onChange }: { checked: boolean; onChange: (next: boolean) => void }): ReactNode {
  return <Checkbox my="sm" label={t('work.interrupt')} description={t('work.interrupt.help')} checked={checked} onChange={(event) => onChange(event.currentTarget.checked)} />
}
