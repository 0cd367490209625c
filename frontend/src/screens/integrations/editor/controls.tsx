// Inputs that are bound to a location in the model, and show its errors.
import { ActionIcon, Autocomplete, Button, Checkbox, type ComboboxParsedItem, MultiSelect, NumberInput, Select, Textarea, TextInput } from '@mantine/core'
import { type LucideIcon, Plus } from 'lucide-react'
import { type FocusEvent, type ReactNode, useState } from 'react'
import { shown } from '../../../api/json'
import type { Path } from '../../../api/pointer'
import { type Key, optionalText, t } from '../../../text'
import { optionText, useEditing, useError, useSetting } from './context'
import { listsOf, pathOptions } from './paths'
import { useTerms } from './terms'

export interface Bound {
  at: Path
  label: Key
  help?: Key | undefined
  placeholder?: string | undefined
}

export const helpBelow: ('label' | 'input' | 'description' | 'error')[] = ['label', 'input', 'error', 'description']

function useInput({ at, label, help, placeholder }: Bound) {
  return { label: t(label), description: help && t(help), placeholder, error: useError(at), inputWrapperOrder: helpBelow }
}

/** With `rows`, it edits code or a document; with `offers`, it suggests values. */
export function Text({ rows, offers, onChange, ...bound }: Bound & { rows?: number; offers?: readonly string[]; onChange?: (value: string) => void }) {
  const [value = '', store] = useSetting<string>(bound.at)
  const set = onChange ?? store
  const input = { ...useInput(bound), value, spellCheck: false }
  if (offers) return <Autocomplete {...input} data={[...new Set(offers)].filter(Boolean)} limit={50} {...(offers.length < 20 && { filter: ({ options }) => options })} onChange={set} />
  if (rows) return <Textarea {...input} className="builder-code" minRows={rows} maxRows={14} onChange={(event) => set(event.currentTarget.value)} />
  return <TextInput {...input} onChange={(event) => set(event.currentTarget.value)} />
}

export function Count(bound: Bound) {
  const [value, set] = useSetting<number>(bound.at)
  return <NumberInput {...useInput(bound)} max={1e9} clampBehavior="strict" allowDecimal={false} allowNegative={false} hideControls value={value ?? ''} onChange={(n) => set(n === '' ? undefined : Number(n))} />
}

export function Check({ at, label, help }: Bound) {
  const [value = false, set] = useSetting<boolean>(at)
  return <Checkbox label={t(label)} description={help && t(help)} error={useError(at)} checked={value} onChange={(event) => set(event.currentTarget.checked || undefined)} />
}

interface ChoiceProps extends Bound {
  /** Selects the labels of the values. */
  group?: string
  /** The first is the default, unless there is a placeholder. */
  values: readonly string[]
  onChange?: (value: string) => void
}

export function Choice({ group = '', values, onChange, ...bound }: ChoiceProps) {
  const [stored, set] = useSetting<string>(bound.at)
  const input = useInput(bound)
  const value = stored || (bound.placeholder === undefined ? values[0] : undefined)
  return (
    <Select
      {...input} description={input.description ?? optionalText(`builder.option.${group}.${value}.help`)} allowDeselect={bound.placeholder !== undefined} value={value ?? null}
      data={[...new Set([...values, ...(value ? [value] : [])])].map((one) => ({ value: one, label: optionText(group, one) }))}
      onChange={(next) => (onChange && next ? onChange(next) : set(next ?? undefined))}
    />
  )
}

/** Selects one of several forms of a setting. It is not bound to the model. */
export function KindSelect<T extends string>({ label, group, kinds, value, onChange }: { label: Key; group: string; kinds: readonly T[]; value: T; onChange: (kind: T) => void }) {
  return <Select label={t(label)} allowDeselect={false} data={kinds.map((kind) => ({ value: kind, label: optionText(group, kind) }))} value={value} onChange={(kind) => kind && kind !== value && onChange(kind)} />
}

export function Choices({ options, ...bound }: Bound & { options: { value: string; label: string }[] }) {
  const [values = [], set] = useSetting<string[]>(bound.at)
  const unknown = values.filter((value) => !options.some((one) => one.value === value))
  return <MultiSelect {...useInput(bound)} searchable limit={200} data={[...options, ...pathOptions(unknown)]} value={values} onChange={set} />
}

/** The properties of a select that lists fields, each with its value in the sample. One of EDI is also found by its usual name. */
export function useFieldPicker() {
  const { examples, draft: { preview } } = useEditing()
  const termOf = useTerms()
  const titleOf = (label: string) => [label, termOf(label)].filter(Boolean).join(' · ')
  const filter = ({ options, search }: { options: ComboboxParsedItem[]; search: string }): ComboboxParsedItem[] => {
    const matches = ({ label }: { label: string }) => titleOf(label).toLowerCase().includes(search.toLowerCase().trim())
    return options.flatMap((one): ComboboxParsedItem[] => ('group' in one ? [{ ...one, items: one.items.filter(matches) }] : matches(one) ? [one] : []))
  }
  const renderOption = ({ option: { label }, checked }: { option: { label: string }; checked?: boolean }) =>
    <span className="builder-option" data-checked={checked || undefined}>{titleOf(label)}<span className="quiet cut" aria-hidden>{shown(examples.get(label) ?? '').slice(0, 60)}</span></span>
  return {
    searchable: true, limit: 200, allowDeselect: false, maxDropdownHeight: 320, nothingFoundMessage: t('builder.noField'), renderOption, ...(preview?.terms && { filter }),
    styles: { dropdown: { minWidth: 260, boxShadow: 'var(--sb-shadow)' } }, onFocus: (event: FocusEvent<HTMLInputElement>) => event.currentTarget.select(),
  }
}

export function FieldSelect({ onChange, ...bound }: Bound & { onChange?: (path: string) => void }) {
  const { fields } = useEditing()
  const [value, set] = useSetting<string>(bound.at)
  return (
    <Select
      {...useInput(bound)} {...useFieldPicker()}
      data={pathOptions([...fields.map((one) => one.path), value])} value={value || null} onChange={(path) => (onChange && path ? onChange(path) : set(path ?? undefined))}
    />
  )
}

/** No path starts with a dot. */
const wholeRecord = '.'

/** Selects the record or one of its lists. It is hidden if there is no list. */
export function EachSelect(bound: Bound) {
  const [value, set] = useSetting<string>(bound.at)
  const input = useInput(bound)
  const lists = pathOptions([...listsOf(useEditing().fields), value])
  if (lists.length === 0 && !input.error) return null
  return <Select {...input} allowDeselect={false} data={[{ value: wholeRecord, label: t('builder.record') }, ...lists]} value={value ?? wholeRecord} onChange={(path) => set(!path || path === wholeRecord ? undefined : path)} />
}

/** Rare settings, which are rendered only while they are shown. */
export function More({ title = t('builder.more'), open: initially = false, children }: { title?: string; open?: boolean; children: ReactNode }) {
  const [open, setOpen] = useState(initially)
  return (
    <details className="fold builder-fold" open={open} onToggle={(event) => event.target === event.currentTarget && setOpen(event.currentTarget.open)}>
      <summary>{title}</summary>
      {open && <div className="builder-stack">{children}</div>}
    </details>
  )
}

export function IconButton({ icon: Icon, label, ...props }: { icon: LucideIcon; label: string; disabled?: boolean; 'aria-expanded'?: boolean; onClick: () => void }) {
  return <ActionIcon variant="subtle" color="gray" size={30} className="builder-icon" aria-label={label} title={label} {...props}><Icon size={15} aria-hidden /></ActionIcon>
}

export function AddButton({ label, onClick }: { label: Key; onClick: () => void }) {
  return <Button variant="subtle" size="compact-xs" className="builder-add" leftSection={<Plus size={13} aria-hidden />} onClick={onClick}>{t(label)}</Button>
}

/** Asks for the name of a new entry. */
export function AddNamed({ label, used, onAdd }: { label: Key; used: readonly string[]; onAdd: (name: string) => void }) {
  const [text, setText] = useState('')
  const name = text.trim()
  return (
    <form className="row" onSubmit={(event) => { event.preventDefault(); onAdd(name); setText('') }}>
      <TextInput className="grow" aria-label={t(label)} placeholder={t(label)} spellCheck={false} value={text} onChange={(event) => setText(event.currentTarget.value)} />
      <Button type="submit" variant="default" disabled={name === '' || used.includes(name)}>{t('builder.add')}</Button>
    </form>
  )
}

export const valueTypes = ['text', 'integer', 'decimal', 'date', 'time', 'datetime', 'boolean', 'json']
export const datePatterns = ['yyyy-MM-dd', 'dd.MM.yyyy', 'dd/MM/yyyy', 'MM/dd/yyyy', 'yyyyMMdd']
export const timePatterns = ['yyyy-MM-dd HH:mm:ss', 'dd.MM.yyyy HH:mm', 'MM/dd/yyyy HH:mm', 'yyyyMMddHHmmss']
export const charsets = ['windows-1252', 'windows-1250', 'windows-1251', 'iso-8859-1', 'iso-8859-2', 'iso-8859-15', 'ibm850', 'macintosh', 'utf-16le', 'shift_jis', 'gb18030']
