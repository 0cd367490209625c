// The input of a field that names another definition.
import type { ReactNode } from 'react'
import { getAt, pointerOf } from '../../api/pointer'
import { t } from '../../text'
import { href } from '../router/router'
import { kindName } from '../ui/kinds'
import { useForm } from './context'
import { Autocomplete } from './controls'
import { CreateButton } from './creation'
import { common, type InputProps, suggestions } from './inputProps'
import { suitableTypes } from './labels'

export function Reference(props: InputProps): ReactNode {
  const { field, at } = props
  const { spec, faults, readOnly, change, names, link, creates } = useForm()
  const kind = field.ref ?? ''
  const value = getAt(spec, at)
  const name = typeof value === 'string' ? value : ''
  const types = suitableTypes(field, spec)
  const offered = names(kind, types)
  const exists = names(kind)?.includes(name)
  const label = t('form.makeNew', { kind: kindName(kind) })
  const creator = readOnly ? undefined : creates
  return (
    <div className="row grow">
      <Autocomplete
        {...common(props, faults.has(pointerOf(at)))} {...suggestions(faults.has(pointerOf(at)))} data={offered ?? []} limit={100} size="xs" value={name} readOnly={readOnly} className="grow" style={{ maxWidth: 420 }}
        placeholder={typeof field.default === 'string' ? field.default : t(offered?.length === 0 ? 'form.noneSuitable' : 'form.pick')}
        onChange={(next) => change(at, next === '' ? undefined : next)}
      />
      {link && exists && <a className="small" href={link(kind, name)}>{t('form.open')}</a>}
      {name !== '' && offered && !offered.includes(name) && <span className="small warn-text">{t(exists ? 'form.unsuitable' : 'form.noSuch')}</span>}
      {creator && kind !== 'service' && <CreateButton {...creator} kind={kind} types={types} label={label} onCreated={(created) => change(at, created)}>{t('form.new')}</CreateButton>}
      {/* A service starts with its code, which has a screen of its own. */}
      {creator && kind === 'service' && !exists && <a className="small" href={href(['c', creator.cluster.id, 'new', kind])} aria-label={label}>{t('form.new')}</a>}
    </div>
  )
}
