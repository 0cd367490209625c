// The fields of a form, made from the model alone.
import { SegmentedControl } from '@mantine/core'
import { Fragment, type ReactNode, useState } from 'react'
import { shown, writeJSON } from '../../api/json'
import { getAt, type Path, pointerOf } from '../../api/pointer'
import { t } from '../../text'
import { same } from '../values/diff'
import { BindButton, Bound } from './Binding'
import { type FormContext, inputId, useForm } from './context'
import { FaultMessage } from './FaultText'
import { Fold } from './Fold'
import './form.css'
import { Help } from './Help'
import { withAppTerms, withTitles } from './helpText'
import { Input } from './Input'
import { selectedHelp } from './labels'
import { isAdvanced, isRequired, matching, type Placed, visibleFields } from './layout'
import { ListInput, MapInput } from './Lists'
import { boundTo, type Field } from './model'
import { isType, rowsOf } from './order'
import { SecretInput } from './Secret'
import { valueText } from './valueText'
import { VariableValue } from './VariableValue'

export function Fields({ fields, at }: { fields: Field[]; at: Path }) {
  const form = useForm()
  const all = visibleFields(form, { fields, at })
  const search = at.length === 0 && form.search
  const faults = useSeenFaults(form, search || '')
  const found = search ? matching({ ...form, faults }, all, search) : all
  if (search && found.length === 0) return <p className="quiet" role="status">{t('form.noMatch')}</p>
  return <Section all={found} folds={all.some((one) => !isAdvanced(one))} />
}

/** The errors and warnings that were shown during a search. Their fields must not vanish while the user corrects them. */
function useSeenFaults({ faults, warnings }: FormContext, search: string): FormContext['faults'] {
  const [seen, setSeen] = useState({ search, faults })
  const current = search ? [...faults, ...warnings ?? []] : []
  if (seen.search !== search) setSeen({ search, faults: new Map(current) })
  else if (current.some(([pointer]) => !seen.faults.has(pointer))) setSeen({ search, faults: new Map([...seen.faults, ...current]) })
  return seen.faults
}

/** With `folds`, the advanced fields share one fold and each advanced group has its own. */
function Section({ all, folds }: { all: readonly Placed[]; folds: boolean }) {
  const folded = folds ? all.filter(isAdvanced) : []
  const single = folded.filter((one) => !one.inner)
  return (
    <div className="fields">
      {rowsOf(all.filter((one) => !folded.includes(one))).map((row) => <Row key={row[0]?.field.name} row={row} all={all} />)}
      {folded.length > 0 && (
        <div className="fields-folds">
          {single.length > 0 && <Fold title={t('form.advanced')} holds={single}><Section all={single} folds={false} /></Fold>}
          {folded.filter((one) => one.inner).map((one) => (
            <Fold key={one.field.name} title={one.field.title} holds={[one]}><div role="group" aria-label={one.field.title} data-pointer={pointerOf(one.at)}><Group {...one} /></div></Fold>
          ))}
        </div>
      )}
    </div>
  )
}

function Row({ row, all }: { row: readonly Placed[]; all: readonly Placed[] }): ReactNode {
  const { after, editors, search } = useForm()
  const [one] = row
  if (!one) return null
  const choice = all.filter((other) => other.field.oneOf !== undefined && other.field.oneOf === one.field.oneOf)
  const Editor = search ? undefined : editors?.[pointerOf(one.at)]
  if (Editor) return <Editor options={choice.length > 1 ? choice : row} />
  if (choice.length > 1) return choice[0] === one && <OneOf title={one.field.oneOf ?? ''} options={choice} />
  if (one.inner) return <fieldset className="group" data-pointer={pointerOf(one.at)}><legend>{one.field.title}</legend><Group {...one} /></fieldset>
  return (
    <>
      <div className="fields-row">{row.map((each) => <One key={each.field.name} {...each} />)}</div>
      {row.map((each) => <Fragment key={each.field.name}>{after?.[pointerOf(each.at)]}</Fragment>)}
    </>
  )
}

function Group(group: Placed) {
  const { field, at, scope, inner = [] } = group
  return (
    <>
      {field.help && <p className="fields-about quiet small" lang={field.helpLanguage ?? 'en'}>{withTitles(field.help, [field.fields ?? [], ...scope])}</p>}
      <Unused {...group} />
      <Faults at={at} scope={[field.fields ?? [], ...scope]} />
      <Section all={inner} folds={!isAdvanced(group)} />
    </>
  )
}

/** One choice among fields that exclude each other. Switching back restores the previous value. */
function OneOf({ title, options }: { title: string; options: readonly Placed[] }) {
  const { spec, readOnly, change } = useForm()
  const [picked, setPicked] = useState(options[0]?.field.name)
  const [previous, setPrevious] = useState<Record<string, unknown>>({})
  const set = options.filter((one) => getAt(spec, one.at) !== undefined)
  const current = set[0]?.field.name ?? picked ?? ''
  if (current !== picked) setPicked(current)
  const pick = (name: string) => {
    setPrevious({ ...previous, ...Object.fromEntries(options.filter((one) => one.field.name === current || set.includes(one)).map((one) => [one.field.name, getAt(spec, one.at)])) })
    setPicked(name)
    for (const one of options) change(one.at, one.field.name === name ? getAt(spec, one.at) ?? previous[name] : undefined)
  }
  return (
    <div className="field fields-choice">
      <SegmentedControl aria-label={title} readOnly={readOnly} value={current} onChange={pick} data={options.map(({ field }) => ({ value: field.name, label: field.title }))} />
      {options.map((one) => (one.field.name === current || set.includes(one) ? <One key={one.field.name} {...one} /> : <Faults key={one.field.name} at={one.at} scope={one.scope} />))}
    </div>
  )
}

function Unused({ at, unusedWith }: Placed) {
  const { spec, readOnly, change } = useForm()
  if (!unusedWith || getAt(spec, at) === undefined) return null
  return (
    <div className="warn-text small">
      {t('form.unused', unusedWith)} {!readOnly && <button type="button" className="link" onClick={() => change(at, undefined)}>{t('form.clear')}</button>}
    </div>
  )
}

export function One(placed: Placed) {
  const { field, at } = placed
  const form = useForm()
  const { spec, stored, readOnly, change, inputs } = form
  const value = getAt(spec, at)
  const changed = !same(value, getAt(stored, at))
  const id = inputId(form, at)
  const help = withTitles(withAppTerms(selectedHelp(field, spec, at, placed.chooser)), placed.scope)
  const input = <Value field={field} at={at} id={id} />
  const composed = field.type === 'list' || field.type === 'map'
  return (
    <div className="field" data-pointer={pointerOf(at)} data-narrow={field.beside !== undefined || undefined} data-changed={changed || undefined} role={composed ? 'group' : undefined} aria-labelledby={composed ? id + '-label' : undefined}>
      <div className="label">
        <label id={id + '-label'} htmlFor={composed ? undefined : id}>
          {field.title}
          {isRequired(placed) && <span aria-hidden style={{ color: 'var(--sb-down)' }}> *</span>}
          {changed && <span className="sr"> {t('form.changed')}</span>}
        </label>
        {!readOnly && changed && <button type="button" className="link" onClick={() => change(at, getAt(stored, at))}>{t('form.undo')}</button>}
        {!readOnly && !changed && !isType(field) && value !== undefined && field.default !== undefined && !same(value, field.default) && (
          <button type="button" className="link" onClick={() => change(at, undefined)}>{t('form.default', { value: valueText(field, field.default) ?? brief(field.default) })}</button>
        )}
        {field.type !== 'map' && <BindButton field={field} at={at} id={id} />}
      </div>
      {inputs?.[pointerOf(at)]?.(input) ?? input}
      <Faults at={at} scope={placed.scope} />
      <Unused {...placed} />
      {help && <Help id={id + '-help'} text={help} language={field.helpLanguage ?? 'en'} />}
    </div>
  )
}

/** The input that fits the type of a field. */
export function Value({ field, at, id }: { field: Field; at: Path; id: string }): ReactNode {
  const name = boundTo(field, getAt(useForm().spec, at))
  if (name !== undefined) return <Bound field={field} at={at} id={id} name={name} />
  if (field.variableValue) return <VariableValue field={field} at={at} id={id} Value={Value} />
  switch (field.type) {
    case 'list': return <ListInput field={field} at={at} />
    case 'map': return <MapInput field={field} at={at} />
    case 'secret': return <SecretInput field={field} at={at} id={id} />
    case 'object': return <div className="group grow"><Fields fields={field.fields ?? []} at={at} /></div>
    default: return <Input field={field} at={at} id={id} />
  }
}

export function Faults({ at, scope = [] }: { at: Path; scope?: readonly (readonly Field[])[] }) {
  const form = useForm()
  const { faults, warnings } = form
  const found = faults.get(pointerOf(at)) ?? []
  return (
    <>
      {found.length > 0 && <div className="fault" role="alert" id={`${inputId(form, at)}-fault`}>{found.map((one) => <div key={one.message}><FaultMessage of={one} scope={scope} /></div>)}</div>}
      {warnings?.get(pointerOf(at))?.map((one) => <div key={one.message} className="field-warning warn-text small" role="status"><FaultMessage of={one} scope={scope} /></div>)}
    </>
  )
}

function brief(value: unknown): string {
  return typeof value === 'string' ? shown(value) : writeJSON(value)
}
