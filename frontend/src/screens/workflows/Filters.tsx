// The search by ID, and the counts by workflow, state and step, each of which is a filter.
import { NativeSelect, TextInput } from '@mantine/core'
import { useDebouncedCallback } from '@mantine/hooks'
import { Search } from 'lucide-react'
import { useState } from 'react'
import type { Cluster, Workflow } from '../../api/types'
import { type RunFilter, runsAt } from '../../shared/router/behind'
import { href, replace } from '../../shared/router/router'
import { number, t } from '../../text'
import { type Facet, facetsOf, reasons } from '../../shared/workflows/filter'
import { currentStepLabel, reasonLabel, stateLabel } from '../../shared/workflows/labels'

const stateTones = new Map([['parked', 'down'], ['paused', 'unknown'], ['overdue', 'unknown']])

export function Filters({ cluster, workflows, filter }: { cluster: Cluster; workflows: Workflow[]; filter: RunFilter }) {
  const facets = facetsOf(workflows, filter)
  const put = (next: RunFilter) => replace(runsAt(cluster.id, next))
  const { workflow, state, step, reason, q } = filter
  const chosen = workflows.filter((one) => !workflow || one.name === workflow)
  const older = chosen.reduce((sum, one) => sum + one.older, 0)
  const only = chosen.length === 1 ? chosen[0] : undefined
  return (
    <>
      <div className="toolbar">
        <SearchField value={q ?? ''} onChange={(next) => put({ ...filter, q: next })} />
        {(['parked', 'waiting', 'failed', 'cancelled'].includes(state ?? '') || reason) && (
          <NativeSelect
            aria-label={t('workflows.why')} value={reason ?? ''} onChange={(event) => put({ ...filter, reason: event.currentTarget.value })}
            data={[{ value: '', label: t('workflows.anyReason') }, ...reasons.map((value) => ({ value, label: reasonLabel(value) }))]}
          />
        )}
        <span className="push quiet small">{older > 0 && t('workflows.older', { n: older })}</span>
        {only && (only.hash ? <a className="small" href={href(['c', cluster.id, 'services', only.name])} title={only.doc}>{t('health.open.service')}</a> : <span className="badge">{t('workflows.removed')}</span>)}
      </div>
      <dl className="facts run-facets">
        <Chips title={t('workflows.workflow')} facets={facets.workflow} chosen={workflow} label={String} onChange={(next) => put({ workflow: next, q })} />
        <Chips title={t('workflows.state')} facets={facets.state} chosen={state} label={stateLabel} tones={stateTones} onChange={(next) => put({ workflow, state: next, q })} />
        <Chips title={t('workflows.currentStep')} facets={facets.step} chosen={step} label={currentStepLabel} onChange={(next) => put({ ...filter, step: next })} />
      </dl>
    </>
  )
}

function SearchField({ value, onChange }: { value: string; onChange: (next: string) => void }) {
  const [typed, setTyped] = useState(value)
  const [applied, setApplied] = useState(value)
  const apply = useDebouncedCallback(onChange, 250)
  if (applied !== value) {
    setApplied(value)
    if (typed.trim() !== value) setTyped(value)
  }
  return (
    <TextInput
      w={320} maxLength={200} placeholder={t('workflows.search')} aria-label={t('workflows.search')} data-search leftSection={<Search size={14} aria-hidden />}
      value={typed} onChange={({ currentTarget }) => { setTyped(currentTarget.value); apply(currentTarget.value.trim()) }}
    />
  )
}

interface ChipsProps {
  title: string
  facets: Facet[]
  chosen: string | undefined
  label: (value: string) => string
  tones?: ReadonlyMap<string, string>
  onChange: (value: string | undefined) => void
}

function Chips({ title, facets, chosen, label, tones, onChange }: ChipsProps) {
  if (facets.length === 0) return null
  return (
    <>
      <dt>{title}</dt>
      <dd className="chips">
        <button type="button" className="chip" aria-pressed={!chosen} onClick={() => onChange(undefined)}>{t('workflows.all')}</button>
        {facets.map(({ value, runs }) => (
          <button key={value} type="button" className="chip" data-state={tones?.get(value)} aria-pressed={value === chosen} onClick={() => onChange(value === chosen ? undefined : value)}>
            {label(value)} <strong>{number(runs)}</strong>
          </button>
        ))}
      </dd>
    </>
  )
}
