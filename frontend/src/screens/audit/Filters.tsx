// The audit log's server-side filters. They are part of the URL.
import { Button, Popover, Select } from '@mantine/core'
import { ListFilter } from 'lucide-react'
import { type Filter, useFilter } from '../../shared/list/filter'
import { t, texts } from '../../text'
import { actionLabel, outcomeLabel } from './describe'

export const names = ['actor', 'action', 'subject', 'outcome', 'from', 'to'] as const

const prefix = 'audit.actions.'
const outcomes = ['done', 'refused', 'failed']

interface Props {
  filter: Filter<(typeof names)[number]>
  /** Actions in the loaded entries, which may include some without a translation. */
  seen: string[]
  put: (next: Record<string, string | undefined>) => void
}

export function Filters({ filter, seen, put }: Props) {
  const { send, clear, field, dateField } = useFilter(names, filter, put)
  const known = Object.keys(texts(prefix)).map((key) => key.slice(prefix.length))
  const actions = [...new Set([...known, ...seen, ...(filter.action ? [filter.action] : [])])].map((value) => ({ value, label: actionLabel(value) })).toSorted((a, b) => a.label.localeCompare(b.label))
  const hidden = [filter.actor, filter.subject, filter.from, filter.to].filter(Boolean).length
  return (
    <>
      <Select w={150} comboboxProps={{ width: 260, position: 'bottom-start' }} clearable searchable aria-label={t('audit.action')} placeholder={t('audit.action')} data={actions} value={filter.action ?? null} onChange={(action) => send({ action: action ?? '' })} />
      <Select w={120} clearable aria-label={t('audit.outcome')} placeholder={t('audit.outcome')} data={outcomes.map((value) => ({ value, label: outcomeLabel(value) }))} value={filter.outcome ?? null} onChange={(outcome) => send({ outcome: outcome ?? '' })} />
      <Popover position="bottom-start" shadow="md" trapFocus returnFocus>
        <Popover.Target>
          <Button variant="default" data-filter leftSection={<ListFilter size={14} aria-hidden />} rightSection={hidden > 0 && <span className="badge" data-tone="accent">{hidden}</span>}>{t('audit.filters')}</Button>
        </Popover.Target>
        <Popover.Dropdown>
          <form onSubmit={(event) => { event.preventDefault(); send() }}>
            <div className="toolbar">{field('actor', t('audit.actor'), 150)}{field('subject', t('audit.subject'), 150)}</div>
            <div className="toolbar">{dateField('from', t('filter.from'), 150)}{dateField('to', t('filter.to'), 150)}</div>
            <div className="row end"><Button variant="default" onClick={clear}>{t('list.reset')}</Button><Button type="submit">{t('audit.find')}</Button></div>
          </form>
        </Popover.Dropdown>
      </Popover>
    </>
  )
}
