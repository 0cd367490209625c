import { TagsInput } from '@mantine/core'
import { SlidersHorizontal, X } from 'lucide-react'
import { useState } from 'react'
import { getAt, type Path } from '../../../api/pointer'
import type { IntegrationCondition } from '../../../api/types'
import { t } from '../../../text'
import { comparesText, isMatch, isOrdering, withProposals } from './comparisons'
import { useEditing, useError, useSetting } from './context'
import { AddButton, Check, Choice, FieldSelect, IconButton, KindSelect, Text, valueTypes } from './controls'
import { pathLabel } from './paths'
import { PatternFromExample } from './Pattern'

const comparisons = ['equal', 'not_equal', 'one_of', 'contains', 'not_contains', 'starts_with', 'ends_with', 'matches', 'not_matches', 'less', 'at_most', 'greater', 'at_least', 'empty', 'not_empty']
const examples: Record<string, string> = { integer: '12', decimal: '1249.50', date: '2027-03-01', time: '14:30:00', datetime: '2027-03-01T14:30:00Z', boolean: 'true' }

export const newCondition: IntegrationCondition = { is: 'equal' }

/** One comparison, or several of which all or any must hold. With `onClear`, the user can remove the last one. */
export function Condition({ at, onRemove, onClear }: { at: Path; onRemove?: () => void; onClear?: () => void }) {
  const [condition = newCondition, set] = useSetting<IntegrationCondition>(at)
  const [removals, setRemovals] = useState(0) // resets the rows, whose state belongs to their position
  const join = condition.any ? 'any' : 'all'
  const members = condition[join]
  if (!members) {
    return (
      <div className="builder-stack">
        <Comparison at={at} onRemove={onRemove ?? onClear} />
        {!onRemove && <AddButton label="builder.condition.add" onClick={() => set({ all: [condition, newCondition] })} />}
      </div>
    )
  }
  const remove = (index: number) => {
    const rest = members.toSpliced(index, 1)
    set(rest.length > 1 ? { [join]: rest } : rest[0] ?? newCondition)
    setRemovals(removals + 1)
  }
  return (
    <div className="builder-stack builder-nested">
      <KindSelect label="builder.condition.join" group="join" kinds={['all', 'any']} value={join} onChange={(next) => set({ [next]: members })} />
      {members.map((_, i) => <Condition key={`${removals} ${i}`} at={[...at, join, i]} onRemove={() => remove(i)} />)}
      <div className="row wrap">
        <AddButton label="builder.condition.add" onClick={() => set({ [join]: [...members, newCondition] })} />
        <AddButton label="builder.condition.group" onClick={() => set({ [join]: [...members, { [join === 'all' ? 'any' : 'all']: [newCondition, newCondition] }] })} />
      </div>
    </div>
  )
}

function Comparison({ at, onRemove }: { at: Path; onRemove: (() => void) | undefined }) {
  const { draft: { preview }, fields } = useEditing()
  const [condition = newCondition, store] = useSetting<IntegrationCondition>(at)
  const set = (next: IntegrationCondition) => store(withProposals(condition, next, preview?.conditions ?? {}, fields))
  const [operand, setOperand] = useState(condition.expression ? 'expression' : condition.other ? 'other' : 'value')
  const [open, setOpen] = useState(false)
  const error = useError(at)
  const { value, values: _, other, expression: __, ...rest } = condition
  const compare = (is: string) => set({ ...rest, is, ...(is === 'one_of' ? { values: value ? [value] : [] } : !is.endsWith('empty') && { ...(value && { value }), ...(other && !isMatch({ is }) && { other }) }) })
  // The order of text is rarely the expected one, so its type is not hidden among the options.
  const showsType = isOrdering(condition) && !!condition.field && (fields.find((one) => one.path === condition.field)?.type || 'text') === 'text'
  const type = <Choice at={[...at, 'type']} label="builder.condition.type" group="type" values={valueTypes.slice(0, -1)} placeholder={t('builder.read.same')} onChange={(next) => set({ ...condition, type: next })} />
  return (
    <div className="builder-stack" role="group" aria-label={t('builder.condition')}>
      <div className="builder-line">
        {operand === 'expression'
          ? <Text at={[...at, 'expression']} label="builder.expression" help="builder.expression.help" rows={2} placeholder={'record.status === "open"'} />
          : (
            <div className="builder-grid builder-narrow">
              <FieldSelect at={[...at, 'field']} label="builder.field" onChange={(field) => set({ ...condition, field })} />
              <Choice at={[...at, 'is']} label="builder.condition.is" group="is" values={comparisons} onChange={compare} />
              {!condition.is?.endsWith('empty') && <Operand at={at} condition={condition} isField={operand === 'other'} onField={(path) => set({ ...condition, other: path })} />}
              {showsType && type}
            </div>
          )}
        <IconButton icon={SlidersHorizontal} label={t('builder.options')} aria-expanded={open} onClick={() => setOpen(!open)} />
        {onRemove && <IconButton icon={X} label={t('builder.condition.remove')} onClick={onRemove} />}
      </div>
      {isMatch(condition) && <PatternFromExample field={condition.field} pattern={value} onChoose={({ pattern }) => set({ ...rest, value: pattern })} />}
      {((comparesText(condition, fields) && condition.field !== '$meta.sender') || condition.ignore_case) && <Check at={[...at, 'ignore_case']} label="builder.condition.ignoreCase" />}
      {error && <p className="small bad-text">{error}</p>}
      {open && (
        <div className="builder-grid">
          <KindSelect label="builder.condition.operand" group="operand" kinds={['value', 'other', 'expression']} value={operand} onChange={(next) => { setOperand(next); set(next === 'expression' ? {} : { ...newCondition, ...rest }) }} />
          {operand !== 'expression' && !showsType && type}
        </div>
      )}
    </div>
  )
}

function Operand({ at, condition, isField, onField }: { at: Path; condition: IntegrationCondition; isField: boolean; onField: (path: string) => void }) {
  const { draft, fields, set } = useEditing()
  const example = examples[condition.type ?? fields.find((one) => one.path === condition.field)?.type ?? '']
  const seen = example ? [] : (draft.preview?.data?.source.records ?? []).map((record) => getAt(record, [pathLabel(condition.field ?? '')]))
  const offers = [...new Set(seen.filter((one) => typeof one === 'string'))].filter(Boolean)
  if (condition.is === 'one_of') return <TagsInput size="xs" label={t('builder.values')} splitChars={[]} data={offers} value={condition.values ?? []} onChange={(values) => set([...at, 'values'], values)} />
  if (isMatch(condition)) return <Text at={[...at, 'value']} label="builder.argument.extract.1" />
  return isField ? <FieldSelect at={[...at, 'other']} label="builder.condition.other" onChange={onField} /> : <Text at={[...at, 'value']} label="builder.value" placeholder={example} offers={offers} />
}
