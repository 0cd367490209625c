import { Button, MultiSelect, NumberInput, Select, TextInput } from '@mantine/core'
import { useState } from 'react'
import { useDefinitions } from '../../../api/queries'
import type { Definition } from '../../../api/types'
import { Panel } from '../../../shared/ui/Panel'
import { plainSpec } from '../../../shared/values/binding'
import { t } from '../../../text'
import { fieldErrors } from './draft'
import { type Field, isBatched, isDate, isMapped, isNumber, isTable, keyOf, labelOf, type Path, targetLabel, valueTypes } from './model'
import { listsIn } from './sample'
import { decimalMarks } from './SampleSection'
import { headerNames } from './targets'
import type { MapperForm } from './useMapper'

const option = (path: Path) => ({ value: keyOf(path), label: labelOf(path) })
const options = (paths: readonly Path[]) => [...new Map(paths.map((path) => [keyOf(path), option(path)])).values()]
const pathOf = (key: string) => JSON.parse(key) as Path

export function FieldsSection({ mapper }: { mapper: MapperForm }) {
  const { mapping, sources, update } = mapper
  const lists = [...listsIn(sources), mapping.each].filter((list) => list.length > 1)
  const used = new Set(mapping.fields.flatMap((field) => field.from.map(keyOf)))
  const unused = sources.filter((field) => !used.has(keyOf(field.path))).map((field) => labelOf(field.path))
  // A message that is a list always has at least one result for each of its elements.
  const whole = mapping.each[0] === 0 ? { value: '[0]', label: t('mapper.each.record') } : { value: '[]', label: t('mapper.each.message') }
  return (
    <Panel title={t('mapper.fields')} className="guide-section">
      <div className="mapper-choices">
        {!isTable(mapping.reading.format) && lists.length > 0 && (
          <Select label={t('mapper.each')} allowDeselect={false} data={[whole, ...options(lists)]} value={keyOf(mapping.each)} onChange={(key) => update({ each: pathOf(key ?? '[]') })} />
        )}
        {mapping.fields.length > 0 && isBatched(mapping) && (
          <Select
            label={t('mapper.invalid')} allowDeselect={false} value={mapping.report ? 'report' : 'fail'} onChange={(policy) => update({ report: policy === 'report' })}
            data={[{ value: 'fail', label: t('mapper.invalid.fail') }, { value: 'report', label: t('mapper.invalid.report') }]}
          />
        )}
        {(sources.length > 0 || mapping.track) && <KeySelect mapper={mapper} />}
      </div>
      {mapping.fields.length === 0
        ? <p className="quiet">{t('mapper.fields.empty')}</p>
        : (
          <div>
            <div className="mapper-field small quiet" aria-hidden><span>{t('guide.target')}</span><span>{t('guide.source')}</span><span>{t('mapper.value')}</span></div>
            {mapping.fields.map((field) => <FieldRow key={keyOf(field.target)} mapper={mapper} field={field} />)}
          </div>
        )}
      {mapping.fields.length > 0 && unused.length > 0 && <p className="small quiet mapper-wrap">{t('mapper.unused', { names: unused.slice(0, 30).join(', ') + (unused.length > 30 ? ', …' : '') })}</p>}
    </Panel>
  )
}

function KeySelect({ mapper: { mapping: { track = [] }, sources, update } }: { mapper: MapperForm }) {
  const named = sources.map((one) => one.path).filter((path) => path.at(-1) !== 0 && path.length > 0)
  return (
    <MultiSelect
      label={t('mapper.track')} description={t('mapper.track.help')} inputWrapperOrder={['label', 'input', 'description']} searchable limit={100} maxValues={16}
      data={options([...named, ...track])} value={track.map(keyOf)} onChange={(keys) => update({ track: keys.map(pathOf) })}
    />
  )
}

function FieldRow({ mapper, field }: { mapper: MapperForm; field: Field }) {
  const { mapping, sources, draft, update } = mapper
  const hasOptions = field.from.length > 1 || field.prefix !== '' || field.lookup !== undefined || field.read !== '' || field.write !== '' || field.places !== undefined
  const [open, setOpen] = useState(hasOptions)
  const key = keyOf(field.target)
  const name = targetLabel(mapping.target, field.target)
  const errors = fieldErrors(mapping, field)
  const edit = (change: Partial<Field>) => update({ edits: { ...draft.edits, [key]: { ...draft.edits[key], ...change } } })
  const chooseSources = (keys: string[]) => {
    edit({ from: keys.map(pathOf) })
    if (keys.length > 1) setOpen(true)
  }
  return (
    <div className="mapper-field" role="group" aria-label={name}>
      <div className="mapper-wrap">
        <strong>{name}</strong>
        <div className="small quiet">{[field.declared || t(`mapper.type.${field.type}`), ...(field.needed ? [t('mapper.required')] : [])].join(', ')}</div>
      </div>
      <MultiSelect
        aria-label={t('mapper.source', { name })} placeholder={field.from.length > 0 ? '' : t(isMapped(field) ? 'mapper.constant' : 'mapper.unmapped')} searchable limit={100} maxValues={20} error={errors.from ?? errors.missing}
        data={options([...sources.map((one) => one.path), ...field.from])} value={field.from.map(keyOf)} onChange={chooseSources}
      />
      <TextInput
        aria-label={t('mapper.valueOf', { name })} placeholder={t(field.from.length > 0 ? 'mapper.default' : 'mapper.constant')} maxLength={2000} spellCheck={false}
        value={field.value} error={errors.value} onChange={(event) => edit({ value: event.currentTarget.value })}
      />
      <Button variant="subtle" aria-expanded={open} onClick={() => setOpen(!open)}>{t('mapper.options')}</Button>
      {open && <Options cluster={mapper.cluster.id} field={field} edit={edit} />}
    </div>
  )
}

interface OptionsProps {
  cluster: string
  field: Field
  edit: (change: Partial<Field>) => void
}

function Options({ cluster, field, edit }: OptionsProps) {
  const { type, quoted, from } = field
  const text = (name: 'separator' | 'prefix' | 'read' | 'write', label: string, placeholder = '') =>
    <TextInput label={label} placeholder={placeholder} maxLength={200} spellCheck={false} value={field[name]} onChange={(event) => edit({ [name]: event.currentTarget.value })} />
  const pattern = type === 'date' ? 'dd.MM.yyyy' : 'dd.MM.yyyy HH:mm'
  return (
    <div className="mapper-grid mapper-options">
      <Select label={t('mapper.typeOf')} allowDeselect={false} data={valueTypes.map((value) => ({ value, label: t(`mapper.type.${value}`) }))} value={type} onChange={(next) => edit({ type: next ?? 'text', read: '', write: '', places: undefined })} />
      {from.length > 1 && text('separator', t('mapper.separator'))}
      {from.length > 0 && text('prefix', t('mapper.prefix'))}
      {from.length > 0 && <LookupFields cluster={cluster} field={field} edit={edit} />}
      {from.length > 0 && isNumber(type) && <Select label={t('mapper.read')} placeholder={t('mapper.read.same')} data={decimalMarks()} value={field.read || null} onChange={(read) => edit({ read: read ?? '' })} />}
      {from.length > 0 && isDate(type) && text('read', t('mapper.read'), pattern)}
      {type === 'decimal' && (
        <NumberInput label={t('mapper.places')} min={0} max={20} clampBehavior="strict" allowDecimal={false} allowNegative={false} hideControls value={field.places ?? ''} onChange={(places) => edit({ places: places === '' ? undefined : Number(places) })} />
      )}
      {quoted && type === 'decimal' && <Select label={t('mapper.write')} placeholder="1249.50" data={[{ value: 'comma', label: '1249,50' }]} value={field.write || null} onChange={(write) => edit({ write: write ?? '' })} />}
      {quoted && isDate(type) && text('write', t('mapper.write'), pattern)}
    </div>
  )
}

const systemsOf = (dictionary: Definition | undefined) => headerNames((plainSpec(dictionary) as { table?: string } | undefined)?.table ?? '')

function LookupFields({ cluster, field: { lookup }, edit }: OptionsProps) {
  const dictionaries = useDefinitions(cluster, 'dictionary').data ?? []
  const systems = (name: string) => systemsOf(dictionaries.find((one) => one.name === name))
  const choose = (dictionary: string | null) => {
    const [from = '', to = ''] = systems(dictionary ?? '')
    edit({ lookup: dictionary === null ? undefined : { dictionary, from, to } })
  }
  return (
    <>
      <Select label={t('mapper.lookup')} placeholder={t('mapper.lookup.none')} nothingFoundMessage={t('mapper.lookup.empty')} data={dictionaries.map((one) => one.name)} value={lookup?.dictionary ?? null} onChange={choose} />
      {lookup && (['from', 'to'] as const).map((side) => (
        <Select key={side} label={t(`mapper.lookup.${side}`)} allowDeselect={false} data={systems(lookup.dictionary)} value={lookup[side]} onChange={(system) => edit({ lookup: { ...lookup, [side]: system ?? '' } })} />
      ))}
    </>
  )
}
