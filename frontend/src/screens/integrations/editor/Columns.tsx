// The columns of one line of a layout.
import { NumberInput, TextInput } from '@mantine/core'
import { SlidersHorizontal, X } from 'lucide-react'
import { useState } from 'react'
import type { Path } from '../../../api/pointer'
import type { IntegrationColumn, IntegrationLine } from '../../../api/types'
import { t } from '../../../text'
import { useEditing, useError, useSetting } from './context'
import { AddButton, Choice, Choices, IconButton, Text } from './controls'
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

function ColumnRow({ at: all, lines, line, cells, isFixed, onRename, index, column, isOpen, onToggle }: Props & { index: number; column: IntegrationColumn; isOpen: boolean; onToggle: () => void }) {
  const { set } = useEditing()
  const at = [...all, index]
  const [widthError, decimalsError] = [useError([...at, 'width']), useError([...at, 'decimals'])]
  const name = column.name ?? t('builder.layout.filler')
  const from = (line.starts ?? '').length + widthOf(line.columns?.slice(0, index) ?? [])
  const total = column.total && t(column.total.op === 'sum' ? 'builder.layout.sumOf' : 'builder.layout.countOf', { names: column.total.from?.join(', ') || t('builder.layout.allLines') })
  const notes = [isFixed && `${from + 1}–${from + (column.width ?? 0)}`, cells?.[index], total]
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
      <Choice at={[...at, 'total', 'op']} label="builder.layout.total" help={isWritten ? 'builder.layout.total.written' : 'builder.layout.total.read'} group="lineTotal" values={['none', 'count', 'sum']} onChange={chooseTotal} />
      {total && <Choices at={[...at, 'total', 'from']} label="builder.layout.total.from" placeholder={total.op === 'count' && !total.from?.length ? t('builder.layout.allLines') : undefined} options={sources.map((value) => ({ value, label: value }))} />}
      <Choice at={[...at, 'sign']} label="builder.layout.sign" group="sign" values={['leading', 'trailing']} />
      {isFixed && <Choice at={[...at, 'align']} label="builder.layout.align" group="align" values={['left', 'right']} placeholder={t('builder.layout.byType')} />}
      {isFixed && isWritten && <Text at={[...at, 'fill']} label="builder.layout.fill" help="builder.layout.fill.help" placeholder={t('builder.layout.byType')} />}
    </div>
  )
}
