// The columns of one line of a layout.
import { NumberInput, Select, TagsInput, TextInput } from '@mantine/core'
import { SlidersHorizontal, X } from 'lucide-react'
import { useState } from 'react'
import type { Path } from '../../../api/pointer'
import type { IntegrationColumn, IntegrationLine, IntegrationLineTotal } from '../../../api/types'
import { type Key, t } from '../../../text'
import { useEditing, useError, useSetting } from './context'
import { AddButton, Check, Choice, Choices, helpBelow, IconButton, Text } from './controls'
import { newColumnName, widthOf } from './layouts'

/** Other parts refer to a name, so it changes only once the user has finished typing. */
export function NameInput({ at, label, placeholder, isLabelShown = false, onRename }: { at: Path; label: string; placeholder?: string; isLabelShown?: boolean; onRename: (name: string) => void }) {
  const [name = ''] = useSetting<string>(at)
  const [typed, setTyped] = useState<string>()
  const finish = () => {
    setTyped(undefined)
    if (typed !== undefined && typed.trim() !== name) onRename(typed.trim())
  }
  return (
    <TextInput
      {...(isLabelShown ? { label } : { 'aria-label': label })} placeholder={placeholder} spellCheck={false} error={useError(at)} value={typed ?? name}
      onChange={(event) => setTyped(event.currentTarget.value)} onBlur={finish} onKeyDown={({ key }) => key === 'Enter' && finish()}
    />
  )
}

function Digits({ at, label, error }: { at: Path; label: string; error: string | undefined }) {
  const [value, set] = useSetting<number>(at)
  return <NumberInput aria-label={label} max={99_999} clampBehavior="strict" allowDecimal={false} allowNegative={false} hideControls error={!!error} value={value ?? ''} onChange={(n) => set(n === '' ? undefined : Number(n))} />
}

interface Props {
  at: Path
  lines: readonly IntegrationLine[]
  line: IntegrationLine
  /** The values of an example. */
  cells: readonly string[] | undefined
  isFixed: boolean
  onRename: (column: number, name: string) => void
}

export function Columns(props: Props) {
  const { at, line: { columns = [] }, isFixed } = props
  const { set } = useEditing()
  const [open, setOpen] = useState<number>()
  return (
    <>
      <div className="builder-columns small quiet" data-fixed={isFixed || undefined} aria-hidden>
        <span>{t('builder.layout.column')}</span>{isFixed && <span>{t('builder.layout.width')}</span>}<span>{t('builder.layout.decimals')}</span>
      </div>
      {columns.map((column, i) => <ColumnRow key={i} {...props} index={i} column={column} isOpen={open === i} onToggle={() => setOpen(open === i ? undefined : i)} />)}
      <AddButton label="builder.layout.column.add" onClick={() => set([...at, columns.length], { name: newColumnName(columns), ...(isFixed && { width: 10 }) })} />
    </>
  )
}

function totalText({ op, from = [], by, include = [], subtract = [] }: IntegrationLineTotal): string {
  if (op === 'blocks') return t('builder.option.lineTotal.blocks')
  const text = t(op === 'sum' ? 'builder.layout.sumOf' : 'builder.layout.countOf', { names: from.join(', ') || t('builder.layout.allLines') })
  return by ? `${text} (${by}: ${[...include, ...subtract.map((code) => `−${code}`)].join(', ')})` : text
}

function ColumnRow({ at: all, lines, line, cells, isFixed, onRename, index, column, isOpen, onToggle }: Props & { index: number; column: IntegrationColumn; isOpen: boolean; onToggle: () => void }) {
  const { set } = useEditing()
  const at = [...all, index]
  const [widthError, decimalsError] = [useError([...at, 'width']), useError([...at, 'decimals'])]
  const name = column.name ?? t('builder.layout.filler')
  const from = (line.starts ?? '').length + widthOf(line.columns?.slice(0, index) ?? [])
  const notes = [isFixed && `${from + 1}–${from + (column.width ?? 0)}`, cells?.[index], column.total && totalText(column.total)]
  return (
    <div className="builder-columns" data-fixed={isFixed || undefined} role="group" aria-label={name}>
      <NameInput at={[...at, 'name']} label={t('guide.name')} placeholder={t('builder.layout.filler')} onRename={(next) => onRename(index, next)} />
      {isFixed && <Digits at={[...at, 'width']} label={t('builder.layout.width')} error={widthError} />}
      <Digits at={[...at, 'decimals']} label={t('builder.layout.decimals')} error={decimalsError} />
      <IconButton icon={SlidersHorizontal} label={t('builder.options')} aria-expanded={isOpen} onClick={onToggle} />
      <IconButton icon={X} label={t('builder.removeNamed', { name })} onClick={() => set(at, undefined)} />
      <span className="small quiet cut">{notes.filter(Boolean).join(' · ')}</span>
      {(widthError ?? decimalsError) && <span className="small bad-text">{widthError ?? decimalsError}</span>}
      {isOpen && <ColumnOptions at={at} lines={lines} column={column} isFixed={isFixed} />}
    </div>
  )
}

function ColumnOptions({ at, lines, column: { total }, isFixed }: { at: Path; lines: readonly IntegrationLine[]; column: IntegrationColumn; isFixed: boolean }) {
  const { set } = useEditing()
  const isWritten = at[0] === 'targets'
  const sources = total?.op === 'sum' ? lines.flatMap((line) => line.columns?.flatMap((one) => (one.name && !one.total ? `${line.name}.${one.name}` : [])) ?? []) : lines.map((line) => line.name)
  const chooseTotal = (op: string | undefined) => {
    set([...at, 'total'], op === 'none' || !op ? undefined : { op })
    if (op === 'sum') set([...at, 'decimals'], undefined) // it gets those of its columns
  }
  return (
    <div className="builder-options builder-grid">
      <Choice at={[...at, 'total', 'op']} label="builder.layout.total" help={isWritten ? 'builder.layout.total.written' : 'builder.layout.total.read'} group="lineTotal" values={['none', 'count', 'sum', ...(lines.some((line) => line.pad_to) ? ['blocks'] : [])]} onChange={chooseTotal} />
      {total && total.op !== 'blocks' && <Choices at={[...at, 'total', 'from']} label="builder.layout.total.from" placeholder={total.op === 'count' && !total.from?.length ? t('builder.layout.allLines') : undefined} options={sources.map((value) => ({ value, label: value }))} />}
      {total && !!total.from?.length && <Codes at={[...at, 'total']} lines={lines} total={total} />}
      {total?.op === 'sum' && isFixed && <Check at={[...at, 'total', 'last_digits']} label="builder.layout.total.lastDigits" />}
      {total?.op === 'sum' && <Check at={[...at, 'total', 'skip_check_digit']} label="builder.layout.total.skipCheckDigit" />}
      <Choice at={[...at, 'sign']} label="builder.layout.sign" group="sign" values={['leading', 'trailing', 'none']} />
      {isFixed && <Choice at={[...at, 'align']} label="builder.layout.align" group="align" values={['left', 'right']} placeholder={t('builder.layout.byType')} />}
      {isFixed && isWritten && <Text at={[...at, 'fill']} label="builder.layout.fill" help="builder.layout.fill.help" placeholder={t('builder.layout.byType')} />}
    </div>
  )
}

/** Selects the lines of a total by a code in one of their columns. */
function Codes({ at, lines, total }: { at: Path; lines: readonly IntegrationLine[]; total: IntegrationLineTotal }) {
  const { set } = useEditing()
  const source = lines.find((line) => line.name === total.from?.[0]?.split('.')[0])
  const names = source?.columns?.flatMap((one) => (one.name && !one.total ? one.name : [])) ?? []
  const choose = (by: string | null) => set(at, by ? { ...total, by } : { ...total, by: undefined, include: undefined, subtract: undefined })
  return (
    <>
      <Select
        label={t('builder.layout.total.by')} description={t('builder.layout.total.by.help')} inputWrapperOrder={helpBelow} placeholder={t('builder.layout.allLines')} error={useError([...at, 'by'])}
        data={names} value={total.by ?? null} onChange={choose}
      />
      {total.by && <CodeList at={[...at, 'include']} label="builder.layout.total.include" />}
      {total.by && <CodeList at={[...at, 'subtract']} label="builder.layout.total.subtract" />}
    </>
  )
}

function CodeList({ at, label }: { at: Path; label: Key }) {
  const [codes = [], set] = useSetting<string[]>(at)
  return <TagsInput label={t(label)} splitChars={[',', ';', ' ']} error={useError(at)} value={codes} onChange={(next) => set(next.length > 0 ? next : undefined)} />
}
