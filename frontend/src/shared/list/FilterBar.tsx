// The row above every list: the search field, further filters, and at the right the count and tools.
import { TextInput } from '@mantine/core'
import { Search } from 'lucide-react'
import type { ReactNode } from 'react'
import { t } from '../../text'

/** With `onSubmit`, Enter in a field applies the filters. A child with the class `push` starts the right-aligned part. */
export function FilterBar({ onSubmit, role, children }: { onSubmit?: () => void; role?: 'search'; children: ReactNode }): ReactNode {
  if (!onSubmit) return <div className="toolbar filter-bar" role={role}>{children}</div>
  return <form className="toolbar filter-bar" onSubmit={(event) => { event.preventDefault(); onSubmit() }}>{children}</form>
}

/** The field that the shortcut "/" focuses. */
export function SearchField({ value, onChange, label = t('list.search') }: { value: string; onChange: (value: string) => void; label?: string }): ReactNode {
  return (
    <TextInput
      className="grow" maw={320} miw={140} placeholder={label} aria-label={label} data-search leftSection={<Search size={14} aria-hidden />}
      value={value} onChange={(event) => onChange(event.currentTarget.value)}
    />
  )
}
