// The columns of a list of definitions, from the kind's fields.
import { Variable } from 'lucide-react'
import type { ReactNode } from 'react'
import { getAt } from '../../api/pointer'
import type { Cluster, Definition, RangeFigures } from '../../api/types'
import { labelOf } from '../../shared/form/labels'
import { applies, boundTo, type Field } from '../../shared/form/model'
import type { ShownColumn } from '../../shared/list/DataTable'
import { FailedCount } from '../../shared/ui/FailedCount'
import { kindName } from '../../shared/ui/kinds'
import { Ago } from '../../shared/ui/time'
import { plainSpec, valueText } from '../../shared/values/binding'
import { number, t } from '../../text'
import type { Counted } from './aids'
import './definitions.css'

const plain = new Set(['string', 'integer', 'number', 'boolean', 'duration', 'size'])

export function columnsOf(fields: Field[]): ShownColumn<Definition>[] {
  const own = fields.filter((field) => (plain.has(field.type) && !field.multiline) || field.variableValue)
  return [
    { id: 'name', title: t('column.name'), value: (row) => row.name, standard: true, least: 180 },
    ...own.map((field, i) => columnOf(field, fields, i < 5)),
    ...fields.filter((field) => field.multiline && field.type === 'string').map((field) => columnOf(field, fields, own.some((one) => one.variableValue))),
    { id: '.version', title: t('column.version'), value: (row) => row.version, align: 'right', width: 76, standard: true },
    { id: '.revision', title: t('column.revision'), value: (row) => row.revision, align: 'right', width: 84 },
    { id: '.updated', title: t('column.updated'), value: (row) => row.updated, show: (row) => <Ago at={row.updated} />, width: 120, standard: true },
  ]
}

/** The request rate and the failures of the last minute. */
export function figureColumns(cluster: Cluster, kind: Counted, figures: readonly RangeFigures[] = []): ShownColumn<Definition>[] {
  const byName = new Map(figures.map((one) => [one.name, one]))
  const of = (row: Definition) => byName.get(row.name)
  return [
    { id: '.rate', title: t('figure.rate'), standard: true, align: 'right', width: 56, value: (row) => of(row)?.per_second ?? 0, show: (row) => number(of(row)?.per_second ?? 0, 1) },
    { id: '.failed', title: t('figure.failed'), standard: true, align: 'right', width: 56, value: (row) => of(row)?.failed ?? 0, show: (row) => <FailedCount cluster={cluster} n={of(row)?.failed ?? 0} of={{ [kind]: row.name }} /> },
  ]
}

function columnOf(field: Field, all: Field[], standard: boolean): ShownColumn<Definition> {
  const value = (row: Definition) => {
    if (!applies(field, all, row.spec)) return undefined
    const set = getAt(plainSpec(row), [field.name]) ?? field.default
    if (field.variableValue) return valueText(set)
    if (field.type === 'boolean') return set === true ? t('form.on') : t('form.off')
    return typeof set === 'number' ? set : set === undefined ? undefined : labelOf(field, String(set))
  }
  const column: ShownColumn<Definition> = { id: field.name, title: field.title, value, standard }
  if (field.variable) column.show = (row) => <WithVariables names={[boundTo(field, getAt(row.spec, [field.name])) ?? []].flat()}>{value(row)}</WithVariables>
  if (field.type === 'boolean') Object.assign(column, { options: [t('form.on'), t('form.off')], width: 84 })
  else if (field.options) Object.assign(column, { options: field.options.map((one) => labelOf(field, one)), least: 140 })
  else if (field.type === 'integer' || field.type === 'number') Object.assign(column, { align: 'right', width: 90 })
  return column
}

/** A cell's text, with an icon that names the variables that it comes from. */
export function WithVariables({ names, children }: { names: readonly string[]; children: ReactNode }) {
  const label = `${kindName('variable')}: ${names.join(', ')}`
  return <>{names.length > 0 && <span className="variable-mark" role="img" aria-label={label} title={label}><Variable size={12} aria-hidden /></span>}{children}</>
}

/** What a search looks through: the name and every value, but no sealed secret. */
export function searchText(row: Definition): string {
  return row.name + ' ' + JSON.stringify([row.spec, row.resolved ?? '']).replace(/"sealed:[^"]*"/g, '')
}
