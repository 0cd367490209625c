// The part of a table that Modbus registers and OPC UA variables share: names, conversions and pages.
import { Button, Checkbox } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { shown } from '../../../api/json'
import type { Path } from '../../../api/pointer'
import { useForm } from '../../../shared/form/context'
import { faultSentence } from '../../../shared/ui/faults'
import { t } from '../../../text'
import { Cell } from './Cell'
import './devices.css'
import { areMarkers, markersOf, missingOf } from './markers'
import { decimal, type Point, type Rules, usePoints } from './points'

const pageSize = 20
const ruleColumns = ['scale', 'offset', 'unit', 'deadband'] as const
type Column = (typeof ruleColumns)[number] | 'name' | 'table' | 'address' | 'type' | 'order' | 'length' | 'missing' | 'node' | 'value'

export const cellLabel = (column: Column, point: Point): string => `${t(`devices.column.${column}`)}: ${point.name}`

/** Moving rows discards their invalid text, so that has to be corrected first. */
function unlessInvalid(move: () => void): void {
  const invalid = document.querySelector<HTMLElement>('.points [data-unread]')
  if (invalid) invalid.focus()
  else move()
}

/** The points at a path, and the visible page of them. */
export function usePointTable(at: Path) {
  const [points, put] = usePoints(at)
  const [wanted, show] = useState(0)
  const [added, setAdded] = useState<string>()
  const first = Math.floor(Math.max(0, Math.min(wanted, points.length - 1)) / pageSize) * pageSize
  const add = (point: Point) => unlessInvalid(() => {
    put([...points, point])
    show(points.length)
    setAdded(point.name)
  })
  return { points, put, first, show: (index: number) => unlessInvalid(() => show(index)), add, added, page: points.slice(first, first + pageSize) }
}

type Render = (point: Point, setSource: (source: string) => void) => ReactNode

interface Props {
  table: ReturnType<typeof usePointTable>
  /** The columns of `renderSource`. */
  columns: readonly Column[]
  renderSource: Render
  renderValue?: Render | undefined
  /** A line below the row. */
  renderDetails?: (point: Point, setSource: (source: string) => void, setMissing: (markers: string) => void) => ReactNode
}

export function PointTable({ table: { points, put, first, show, page, added }, columns, renderSource, renderValue, renderDetails }: Props) {
  const { readOnly } = useForm()
  const [wantsMarkers, setWantsMarkers] = useState(false)
  const hasMarkers = points.some((one) => one.rules.missing !== undefined)
  const showsMarkers = wantsMarkers || hasMarkers
  const all: Column[] = ['name', ...columns, ...ruleColumns, ...(renderValue ? ['value' as const] : [])]
  const row = (point: Point, index: number) => {
    const update = (change: Partial<Point>) => put(points.map((one) => (one === point ? { ...one, ...change } : one)))
    const setSource = (next: string) => update({ source: next })
    // An object moves keys that are integers to its start, which would reorder the rows.
    const checkName = (name: string) => (/^\d*$/.test(name) ? t('devices.invalid.name') : points.some((one) => one !== point && one.name === name) ? t('form.taken') : '')
    const setMissing = (text: string) => {
      setWantsMarkers(true) // the input stays when the last marker is deleted
      update({ rules: { ...point.rules, missing: missingOf(text) } })
    }
    const below = renderDetails?.(point, setSource, setMissing)
    return (
      <tbody key={`${index}/${points.length}`}>
        <tr>
          <td><Cell label={t('devices.nameOf', { n: index + 1 })} value={point.name} autoFocus={point.name === added} check={checkName} onChange={(name) => update({ name })} /></td>
          {renderSource(point, setSource)}
          <RuleCells point={point} onChange={(rules) => update({ rules: { ...point.rules, ...rules } })} />
          {renderValue && <td className="points-value">{renderValue(point, setSource)}</td>}
          <td>{!readOnly && <Button variant="subtle" px="xs" color="red" aria-label={t('form.removeKey', { key: point.name })} onClick={() => unlessInvalid(() => put(points.filter((one) => one !== point)))}>✕</Button>}</td>
        </tr>
        {(Boolean(below) || showsMarkers) && <tr><td colSpan={all.length + 1}><div className="points-details small">{showsMarkers && <MarkerCell point={point} onChange={setMissing} />}{below}</div></td></tr>}
      </tbody>
    )
  }
  return (
    <>
      <div className="points">
        <table>
          <thead><tr>{all.map((column) => <th key={column} data-column={column}>{t(`devices.column.${column}`)}</th>)}<td data-column="remove" /></tr></thead>
          {page.map((point, i) => row(point, first + i))}
        </table>
      </div>
      {!readOnly && !hasMarkers && <Checkbox label={t('devices.missing.show')} checked={wantsMarkers} onChange={(event) => setWantsMarkers(event.currentTarget.checked)} />}
      {showsMarkers && <p className="quiet small">{t('devices.missing.help')}</p>}
      {points.length > pageSize && (
        <div className="row end">
          <span className="quiet small">{t('devices.page', { from: first + 1, to: first + page.length, n: points.length })}</span>
          <Button variant="default" disabled={first === 0} onClick={() => show(first - pageSize)}>{t('devices.page.previous')}</Button>
          <Button variant="default" disabled={first + pageSize >= points.length} onClick={() => show(first + pageSize)}>{t('devices.page.next')}</Button>
        </div>
      )}
    </>
  )
}

function MarkerCell({ point, onChange }: { point: Point; onChange: (text: string) => void }): ReactNode {
  const check = (text: string): string => (areMarkers(text) ? '' : t('form.example', { value: '0x8000; -999.9' }))
  return (
    <span className="row points-missing">
      {t('devices.column.missing')}
      <Cell label={cellLabel('missing', point)} value={markersOf(point.rules.missing).join('; ')} check={check} onChange={onChange} />
    </span>
  )
}

const valid = { scale: (n: number) => Math.abs(n) > 0, offset: Number.isFinite, deadband: (n: number) => n >= 0 }

function RuleCells({ point, onChange }: { point: Point; onChange: (rules: Rules) => void }) {
  return ruleColumns.map((rule) => (
    <td key={rule}>
      <Cell
        label={cellLabel(rule, point)} value={shown(point.rules[rule] ?? '')} placeholder={rule === 'scale' ? '1' : ''}
        check={(text) => (rule === 'unit' || text === '' || valid[rule](decimal(text)) ? '' : t('form.example', { value: '0.1' }))}
        onChange={(text) => onChange({ [rule]: text === '' ? undefined : rule === 'unit' ? text : decimal(text) })}
      />
    </td>
  ))
}

/** The validation errors of all points, including those on other pages. */
export function PointFaults({ below }: { below: string }) {
  const all = [...useForm().faults].filter(([pointer]) => pointer.startsWith(below + '/') || pointer.startsWith('/readings/values'))
  return all.map(([pointer, messages]) => <div key={pointer} className="fault" role="alert"><code>{pointer.replace(below + '/', '')}</code> {messages.map((one) => faultSentence(one)).join('; ')}</div>)
}
