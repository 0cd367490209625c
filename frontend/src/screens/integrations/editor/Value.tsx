// Edits a value: a field, a constant, a template, a function of other values or an expression.
import { Select } from '@mantine/core'
import { SlidersHorizontal, X } from 'lucide-react'
import { useState } from 'react'
import { getAt, type Path } from '../../../api/pointer'
import { useDefinitions } from '../../../api/queries'
import type { IntegrationSourceField, IntegrationValue } from '../../../api/types'
import { plainSpec } from '../../../shared/values/binding'
import { optionalText, t } from '../../../text'
import { Condition, newCondition } from './Condition'
import { optionText, useEditing, useError, useSetting } from './context'
import { AddButton, AddNamed, Choice, datePatterns, IconButton, Text, timePatterns, useFieldPicker } from './controls'
import { constantArguments } from './functions'
import { listsOf, pathOptions } from './paths'
import { PatternFromExample } from './Pattern'
import { Template } from './Template'

/** `each` is a join over a list, which also has `op`. */
const kinds = ['constant', 'null', 'template', 'each', 'op', 'expression'] as const

/** The arguments without a label of their own are numbered. */
function argumentOf(op: string, index: number): { label: string; isConstant: boolean } {
  const labelOf = (i: number) => optionalText(`builder.argument.${op}.${i}`)
  const n = Array.from({ length: index + 1 }, (_, i) => labelOf(i)).filter((label) => label === undefined).length
  return { label: labelOf(index) ?? t('builder.argument', { n }), isConstant: constantArguments[op]?.includes(index) ?? false }
}

interface Props {
  at: Path
  label: string
  /** In a target's list of fields, the label is hidden and the value can be absent. */
  isMapping?: boolean
  /** An empty value starts as a constant. */
  isConstant?: boolean
  /** What the target's example has here. It is offered as a constant. */
  example?: string | undefined
  /** Follows the choice of a field. */
  onField?: () => void
}

/** The options that are not fields start with a dot, which no path does. */
export function Value({ at, label, isMapping = false, isConstant = false, example, onField }: Props) {
  const { fields } = useEditing()
  const [value, set] = useSetting<IntegrationValue>(at)
  // The model omits empty texts, so it does not have the kind until the user has typed.
  const [chosen, setChosen] = useState<(typeof kinds)[number] | undefined>(isConstant ? 'constant' : undefined)
  const kind = !value || value.from ? undefined : kinds.find((one) => value[one]) ?? chosen
  if (kind && kind !== chosen) setChosen(kind)
  const error = [useError(at), useError([...at, 'from'])].find(Boolean)
  const choose = (option: string | null) => {
    const next = kinds.find((one) => `.${one}` === option)
    setChosen(next)
    if (option === null || option === '.') set(undefined)
    else if (option === '.example') set({ constant: example ?? '' })
    else if (!next) set({ ...(value?.from && value), from: option })
    else if (next === 'null') set({ null: true })
    else if (next === 'each') set(kind === 'each' ? value : listAsText(listsOf(fields)[0] ?? '', fields))
    else if (next !== kind) set(next === 'template' && value?.from ? { template: `{${value.from}}` } : {})
    if (fields.some(({ path }) => path === option)) onField?.()
  }
  const offered = kinds.filter((one) => one !== 'each' || kind === 'each' || listsOf(fields).length > 0)
  const others = [...(isMapping && value ? [{ value: '.', label: t('builder.unmapped') }] : []), ...offered.map((one) => ({ value: `.${one}`, label: optionText('value', one) }))]
  const asInExample = example ? [{ value: '.example', label: t('builder.layout.asInExample', { value: example }) }] : []
  return (
    <div className="builder-stack builder-value" data-kind={kind}>
      <Select
        {...(isMapping ? { 'aria-label': label } : { label })} placeholder={t(isMapping ? 'builder.unmapped' : 'builder.choose')} {...useFieldPicker()} error={!kind && error}
        data={[...asInExample, ...others, { group: t('builder.fields'), items: pathOptions([...fields.map((one) => one.path), value?.from]) }]}
        value={kind ? `.${kind}` : value?.from ?? null} onChange={choose}
      />
      {kind === 'constant' && <Text at={[...at, 'constant']} label="builder.constant" placeholder={isConstant ? undefined : t('builder.constant.examples')} />}
      {kind === 'template' && <Template at={[...at, 'template']} label="builder.template" />}
      {kind === 'expression' && <Text at={[...at, 'expression']} label="builder.expression" help="builder.expression.help" rows={2} />}
      {kind === 'each' && <ListText at={at} />}
      {kind === 'op' && <Call at={at} />}
      {kind && error && <p className="small bad-text">{error}</p>}
    </div>
  )
}

/** Starts with the list's first field. */
function listAsText(each: string, fields: readonly IntegrationSourceField[], separator: IntegrationValue = { constant: ', ' }): IntegrationValue {
  const first = fields.find(({ path }) => path.startsWith(each) && !path.includes('[]', each.length))?.path ?? each
  return { op: 'join', each, args: [separator, { template: `{${first}}` }] }
}

const separators = new Map([[', ', 'comma'], ['\n', 'line'], ['; ', 'semicolon'], [' ', 'space']])

function ListText({ at }: { at: Path }) {
  const { fields, set } = useEditing()
  const [{ each = '', args = [] } = {}] = useSetting<IntegrationValue>(at)
  const separator = args[0]?.constant ?? ''
  const error = useError([...at, 'each'])
  const data = [...new Set([...separators.keys(), separator])].filter(Boolean).map((value) => ({ value, label: optionText('separator', separators.get(value) ?? value) }))
  return (
    <div className="builder-stack builder-nested">
      <div className="builder-grid">
        <Select
          label={t('builder.list')} allowDeselect={false} error={error} data={pathOptions([...listsOf(fields), each])} value={each}
          onChange={(list) => list && list !== each && set(at, listAsText(list, fields, args[0]))}
        />
        <Select label={t('builder.argument.join.0')} allowDeselect={false} data={data} value={separator || null} onChange={(constant) => set([...at, 'args', 0], { constant })} />
      </div>
      {args.length === 2 && Object.keys(args[1] ?? {}).every((key) => key === 'template')
        ? <Template at={[...at, 'args', 1, 'template']} label="builder.list.element" />
        : args.slice(1).map((_, i) => <ValueWithOptions key={i} at={[...at, 'args', i + 1]} label={t('builder.list.element')} />)}
    </div>
  )
}

function Call({ at }: { at: Path }) {
  const { ops } = useEditing().gallery
  const [value = {}, set] = useSetting<IntegrationValue>(at)
  const { if: condition = newCondition, args = [], ...rest } = value
  const op = ops.find((one) => one.name === value.op)
  const names = ops.map((one) => one.name).sort((a, b) => optionText('op', a).localeCompare(optionText('op', b)))
  const choose = (name: string) => {
    const { min_args: min = 0, max_args: max = 0 } = ops.find((one) => one.name === name) ?? {}
    const length = Math.max(name === 'if' ? 2 : min, Math.min(args.length, max || Infinity))
    set({ ...rest, op: name, args: Array.from({ length }, (_, i) => args[i] ?? {}), ...(name === 'if' && { if: condition }) })
  }
  return (
    <div className="builder-stack builder-nested">
      <Choice at={[...at, 'op']} label="builder.function" group="op" values={names} placeholder={t('builder.choose')} onChange={choose} />
      {value.op === 'if' && <Condition at={[...at, 'if']} />}
      {op && args.map((_, i) => (
        <ValueWithOptions
          key={`${op.name} ${i}`} at={[...at, 'args', i]} {...argumentOf(op.name, i)}
          onRemove={i >= op.min_args ? () => set({ ...value, args: args.toSpliced(i, 1) }) : undefined}
        />
      ))}
      {value.op === 'extract' && (
        <PatternFromExample
          field={args[0]?.from} pattern={args[1]?.constant} withPosition
          onChoose={({ pattern, position }) => set({ ...value, args: [args[0] ?? {}, { constant: pattern }, ...(position ? [{ constant: String(position) }] : [])] })}
        />
      )}
      {op && args.length < (op.max_args || Infinity) && <AddButton label="builder.argument.more" onClick={() => set({ ...value, args: [...args, {}] })} />}
    </div>
  )
}

export function ValueWithOptions({ at, label, isConstant = false, onRemove }: Props & { onRemove?: (() => void) | undefined }) {
  const { fields } = useEditing()
  const [value] = useSetting<IntegrationValue>(at)
  const [open, setOpen] = useState(!!(value?.default || value?.dictionary || value?.read))
  return (
    <div className="builder-stack" role="group" aria-label={label}>
      <div className="builder-line">
        <Value at={at} label={label} isConstant={isConstant} />
        <IconButton icon={SlidersHorizontal} label={t('builder.options')} aria-expanded={open} onClick={() => setOpen(!open)} />
        {onRemove && <IconButton icon={X} label={t('builder.removeNamed', { name: label })} onClick={onRemove} />}
      </div>
      {open && <div className="builder-grid"><ValueOptions at={at} type={fields.find((one) => one.path === value?.from)?.type} /></div>}
    </div>
  )
}

/** The decimal mark or the date pattern, if the type has one. */
export function Notation({ at, label, type, placeholder }: { at: Path; label: 'builder.read' | 'builder.write'; type: string | undefined; placeholder: string }) {
  if (type === 'integer' || type === 'decimal') return <Choice at={at} label={label} group="decimal" values={['point', 'comma']} placeholder={placeholder} />
  const offers = { date: datePatterns, datetime: timePatterns, time: ['HH:mm', 'HHmmss'] }[type ?? '']
  return offers && <Text at={at} label={label} offers={offers} placeholder={placeholder} />
}

export function ValueOptions({ at, type }: { at: Path; type: string | undefined }) {
  const dictionaries = useDefinitions(useEditing().cluster.id, 'dictionary').data ?? []
  const [dictionary, set] = useSetting<IntegrationValue['dictionary']>([...at, 'dictionary'])
  const systems = (name: string): string[] => {
    const [header = ''] = ((getAt(plainSpec(dictionaries.find((one) => one.name === name)), ['table']) ?? '') as string).trim().split('\n')
    return header.split(/[,;\t|]/).map((one) => one.trim().replace(/^"|"$/g, ''))
  }
  const choose = (name: string | null) => {
    const [from = '', to = ''] = systems(name ?? '')
    set(name === null ? undefined : { name, from, to })
  }
  return (
    <>
      <Text at={[...at, 'default']} label="builder.default" />
      <Notation at={[...at, 'read']} label="builder.read" type={type} placeholder={t('builder.read.same')} />
      <Select label={t('builder.dictionary')} placeholder={t('builder.none')} nothingFoundMessage={t('builder.dictionary.empty')} data={dictionaries.map((one) => one.name)} value={dictionary?.name ?? null} onChange={choose} />
      {dictionary && <Choice at={[...at, 'dictionary', 'from']} label="builder.dictionary.from" values={systems(dictionary.name)} />}
      {dictionary && <Choice at={[...at, 'dictionary', 'to']} label="builder.dictionary.to" values={systems(dictionary.name)} />}
    </>
  )
}

/** Values by name. Those in `required` are always listed; with `extensible`, the user can add others. */
export function Parameters({ at, required, extensible = false }: { at: Path; required: readonly string[]; extensible?: boolean }) {
  const { set } = useEditing()
  const [values = {}] = useSetting<Record<string, IntegrationValue>>(at)
  const names = [...new Set([...required, ...Object.keys(values)])]
  return (
    <>
      {names.map((name) => <ValueWithOptions key={name} at={[...at, name]} label={t('builder.valueOf', { name })} onRemove={required.includes(name) ? undefined : () => set([...at, name], undefined)} />)}
      {extensible && <AddNamed label="builder.parameter.new" used={names} onAdd={(name) => set([...at, name], {})} />}
    </>
  )
}
