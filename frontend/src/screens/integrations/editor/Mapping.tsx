// The fields of a target, each with its value.
import { Button } from '@mantine/core'
import { ArrowDown, ArrowUp, SlidersHorizontal, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Path } from '../../../api/pointer'
import type { IntegrationField, IntegrationTarget } from '../../../api/types'
import { t } from '../../../text'
import { batchList } from './batches'
import { optionText, useEditing, useError } from './context'
import { AddNamed, Check, Choice, Count, IconButton, Text, valueTypes } from './controls'
import { moved, put } from './draft'
import { prescribesFields } from './layouts'
import { emptyChoices, offersOmitNull, offersOnEmpty, writesRows } from './onEmpty'
import { escapeName, pathLabel } from './paths'
import { replyPath } from './replies'
import { Notation, Value, ValueOptions } from './Value'

export function fieldLabel(target: IntegrationTarget, to: string): string {
  return pathLabel((target.http ?? target.reply) ? to.replace(/^json(\[\])?\./, '').replace(/^params\.(.*)/, '{$1}') : to)
}

/** Whether the user, not a table's catalog, a statement or a layout, decides which fields exist. */
const isOpenEnded = (target: IntegrationTarget): boolean => (target.sql ? target.sql.create === true : !target.statement && !prescribesFields(target))

function pathFor(target: IntegrationTarget, name: string): string {
  if (target.reply) return replyPath(name, target.fields?.map((one) => one.to) ?? [])
  if (target.http) return /^(json(\[\])?|query|headers|params)\./.test(name) ? name : `${name.includes('[]') ? 'json' : batchList(target) ?? 'json'}.${name}`
  return writesRows(target) && !(target.file ?? target.mail?.attachment)?.layout ? escapeName(name) : name
}

export function Mapping({ index, target }: { index: number; target: IntegrationTarget }) {
  const { draft, edit, set } = useEditing()
  const [open, setOpen] = useState<number>()
  const at = ['targets', index, 'fields']
  const { fields = [] } = target
  const { examples = {} } = draft.targets[index]?.description ?? {}
  const move = (from: number, to: number) => {
    set(at, moved(fields, from, to))
    setOpen(to)
  }
  const noteChosen = (to: string) => edit((now) => put(now, ['targets', index, 'chosen'], [...now.targets[index]?.chosen ?? [], to]))
  const add = (name: string) => set([...at, fields.length], { to: pathFor(target, name), ...(draft.opened && target.sql?.create && { add_column: true }) })
  const uses = JSON.stringify([draft.model.steps, draft.model.targets.map((one) => [one.when, one.file, one.mail, one.publish, one.fields?.map((field) => field.value)])]).replaceAll(/"\w+":/g, '')
  const unused = (draft.model.source.fields ?? []).filter(({ path }) => !uses.includes(JSON.stringify(path).slice(1, -1))).map(({ path }) => pathLabel(path))
  return (
    <>
      <div className="builder-heading">
        <h3>{t('builder.fields')}</h3>
        {fields.some((one) => one.value) && <Button variant="subtle" size="compact-xs" onClick={() => set(at, fields.map((one) => put(one, ['value'], undefined)))}>{t('builder.unmapAll')}</Button>}
        <Button variant="subtle" size="compact-xs" onClick={() => edit((now) => put(now, ['targets', index, 'match'], true))}>{t('builder.match')}</Button>
      </div>
      {fields.length === 0 && <p className="small quiet">{t(target.statement ? 'builder.statement.fields.empty' : 'builder.fields.empty')}</p>}
      <div>
        {fields.map((field, i) => (
          <div key={i} className="builder-field" role="group" aria-label={fieldLabel(target, field.to)}>
            <FieldName at={[...at, i]} name={fieldLabel(target, field.to)} field={field} example={examples[field.to]} />
            {!field.value && target.sql?.scope?.[pathLabel(field.to)]
              ? <span className="small quiet">{t('builder.scope.fills')}</span>
              : <Value at={[...at, i, 'value']} label={t('builder.valueOf', { name: fieldLabel(target, field.to) })} isMapping example={examples[field.to]} onField={() => noteChosen(field.to)} />}
            <IconButton icon={SlidersHorizontal} label={t('builder.options')} aria-expanded={open === i} onClick={() => setOpen(open === i ? undefined : i)} />
            {open === i && (
              <div className="builder-stack builder-options">
                <FieldOptions at={[...at, i]} target={target} field={field} />
                {isOpenEnded(target) && (
                  <div className="row end">
                    <IconButton icon={ArrowUp} label={t('builder.earlier')} disabled={i === 0} onClick={() => move(i, i - 1)} />
                    <IconButton icon={ArrowDown} label={t('builder.later')} disabled={i === fields.length - 1} onClick={() => move(i, i + 1)} />
                    <IconButton icon={Trash2} label={t('builder.removeNamed', { name: fieldLabel(target, field.to) })} onClick={() => { set([...at, i], undefined); setOpen(undefined) }} />
                  </div>
                )}
              </div>
            )}
          </div>
        ))}
      </div>
      {isOpenEnded(target) && <AddNamed label="builder.field.new" used={fields.map((one) => fieldLabel(target, one.to))} onAdd={add} />}
      {fields.length > 0 && unused.length > 0 && <p className="small quiet builder-wrap">{t('builder.unused', { names: unused.slice(0, 20).join(', ') + (unused.length > 20 ? ', …' : '') })}</p>}
    </>
  )
}

function FieldName({ at, name, field, example }: { at: Path; name: string; field: IntegrationField; example: string | undefined }) {
  const error = useError(at)
  const { default: fallback, dictionary } = field.value ?? {}
  const notes = [field.declared ?? optionText('type', field.type ?? 'text'), field.needed && t('builder.required'), dictionary?.name, fallback && `${t('builder.default')}: ${fallback}`, example && t('builder.layout.suchAs', { value: example })]
  return (
    <div className="builder-wrap">
      <strong>{name}</strong>
      <div className="small quiet">{notes.filter(Boolean).join(', ')}</div>
      {error && <div className="small bad-text">{error}</div>}
    </div>
  )
}

const usualCellFormats: Record<string, string[]> = {
  integer: ['#,##0'], decimal: ['#,##0.00', '#,##0', '#,##0.00 "€"', '0.0%'], date: ['dd.mm.yyyy', 'mm/dd/yyyy'], datetime: ['dd.mm.yyyy hh:mm', 'mm/dd/yyyy hh:mm'],
}

function FieldOptions({ at, target, field }: { at: Path; target: IntegrationTarget; field: IntegrationField }) {
  const { set } = useEditing()
  const { type = 'text', value } = field
  const format = (target.file ?? target.mail?.attachment)?.format
  const cellFormats = format === 'xlsx' && !field.quoted && usualCellFormats[type]
  // The column of a new table follows the type.
  const retype = (next: string) => set(at, {
    ...field, type: next, guessed: undefined, exact: undefined, write: undefined, round: undefined, cell_format: undefined, value: value && { ...value, read: undefined }, ...(target.sql?.create && { declared: undefined, scale: undefined, quoted: undefined }),
  })
  return (
    <>
      <div className="builder-grid">
        {isOpenEnded(target) && <Text at={[...at, 'to']} label="guide.name" />}
        <Choice at={[...at, 'type']} label="builder.typeOf" group="type" values={valueTypes} onChange={retype} />
        {value && <ValueOptions at={[...at, 'value']} type={type} />}
        {type === 'decimal' && <Count at={[...at, 'round']} label="builder.places" />}
        {(type === 'time' || type === 'datetime') && <Count at={[...at, 'round']} label="builder.secondPlaces" help="builder.secondPlaces.help" />}
        {type === 'decimal' && <Count at={[...at, 'scale']} label="builder.scale" />}
        {type === 'text' && <Count at={[...at, 'max_length']} label="builder.maxLength" />}
        {(field.quoted || target.mail?.table || format === 'csv' || format === 'fixed') && <Notation at={[...at, 'write']} label="builder.write" type={type} placeholder={t('builder.write.standard')} />}
        {cellFormats && <Text at={[...at, 'cell_format']} label="builder.cellFormat" offers={cellFormats} placeholder={t('builder.write.standard')} />}
        {offersOnEmpty(target, field) && <Choice at={[...at, 'on_empty']} label="builder.emptyValue" group="emptyField" values={emptyChoices(target, field)} />}
      </div>
      {(target.sql?.create === true || field.add_column) && <Check at={[...at, 'add_column']} label="builder.field.addColumn" help="builder.field.addColumn.help" />}
      <Check at={[...at, 'required']} label="builder.field.required" />
      {['upsert', 'update'].includes(target.sql?.mode ?? '') && (target.sql?.on_empty !== 'retain' || field.retain) && <Check at={[...at, 'retain']} label="builder.field.retain" />}
      {offersOmitNull(target, field) && <Check at={[...at, 'retain']} label="builder.field.omitNull" />}
      {type === 'text' && (field.exact || target.sql?.driver !== 'oracle') && <Check at={[...at, 'exact']} label="builder.field.exact" />}
      {type !== 'text' && <Check at={[...at, 'quoted']} label="builder.field.quoted" />}
      {['integer', 'decimal'].includes(type) && <Check at={[...at, 'guessed']} label="builder.field.guessed" />}
    </>
  )
}
