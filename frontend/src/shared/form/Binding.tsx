// The controls that bind a field, a list item or a map entry to a variable.
import { Button } from '@mantine/core'
import { Variable } from 'lucide-react'
import { lazy, Suspense, useState } from 'react'
import { getAt, type Path, pointerOf } from '../../api/pointer'
import { t } from '../../text'
import { href } from '../router/router'
import { isBinding, valueText } from '../values/binding'
import { useForm } from './context'
import type { Field } from './model'
import { useVariables } from './variables'

const VariableDialog = lazy(() => import('./VariableDialog'))

interface Props {
  /** For an entry of a map, a string field. */
  field: Field
  at: Path
  /** The ID of the value's input. */
  id: string
}

/** Opens the choice of a variable. `item` is the name of a list item or map entry. */
export function BindButton({ field, at, id, item }: Props & { item?: string }) {
  const { spec, readOnly, variables, change } = useForm()
  const [open, setOpen] = useState(false)
  if (readOnly || !variables || !field.variable) return null
  const value = getAt(spec, at)
  const text = t(isBinding(value) ? 'variables.change' : 'variables.use')
  const bind = (name: string) => {
    change(at, { var: name })
    setOpen(false)
  }
  return (
    <>
      {item === undefined
        ? <button type="button" className="link bind" aria-label={text} title={text} aria-describedby={id + '-label'} onClick={() => setOpen(true)}><Variable size={14} aria-hidden /></button>
        : <Button variant="subtle" px="sm" aria-label={text} title={`${text}: ${item}`} onClick={() => setOpen(true)}><Variable size={14} aria-hidden /></Button>}
      {open && (
        <Suspense fallback={null}>
          <VariableDialog {...variables} field={{ ...field, title: item ?? field.title }} at={at} value={value} onChoose={bind} onClose={() => setOpen(false)} />
        </Suspense>
      )}
    </>
  )
}

/** Replaces the input of a bound value: the variable, its current value, and the way back to a literal. */
export function Bound({ field, at, id, name }: Props & { name: string }) {
  const { variables } = useForm()
  return <div className="bound grow">{variables ? <BoundValue cluster={variables.cluster} field={field} at={at} id={id} name={name} /> : <code id={id}>{name}</code>}</div>
}

function BoundValue({ cluster, field, at, id, name }: Props & { cluster: string; name: string }) {
  const { readOnly, faults, change } = useForm()
  const { data, isError } = useVariables(cluster)
  const value = data?.get(name)
  const missing = data !== undefined && value === undefined
  return (
    <>
      <a className="bound-name" href={href(['c', cluster, 'd', 'variable', name])} title={t('variables.open')}><Variable size={14} aria-hidden /><span className="cut">{name}</span></a>
      {!readOnly && <button type="button" className="link" disabled={!data && !isError} onClick={() => change(at, literal(field, value, at))}>{t('variables.unbind')}</button>}
      <output id={id} aria-live="off">
        {value !== undefined && valueText(value)}
        {!data && <span className="quiet">{t(isError ? 'variables.unreadable' : 'state.loading')}</span>}
        {missing && !faults.has(pointerOf(at)) && <span className="bad-text">{t('variables.undefined', { name })}</span>}
      </output>
    </>
  )
}

/** A variable's value as a field's input needs it. Without a value, a list item stays in its list. */
function literal(field: Field, value: unknown, at: Path): unknown {
  if (value === undefined) return typeof at.at(-1) === 'number' ? '' : undefined
  if (field.type === 'list') return [value].flat()
  return field.type === 'string' && typeof value !== 'string' ? valueText(value) : value
}
