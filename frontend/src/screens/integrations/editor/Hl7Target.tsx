// What an HL7 target changes in its message.
import { Autocomplete, Button, Checkbox, TagsInput } from '@mantine/core'
import { SlidersHorizontal, Trash2 } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import type { Path } from '../../../api/pointer'
import type { IntegrationField, IntegrationTarget } from '../../../api/types'
import { t } from '../../../text'
import { EditingContext, useEditing, useError, useSetting } from './context'
import { Check, Choice, EachSelect, IconButton, More, Text } from './controls'
import { fieldOffers, hl7Name, segmentOffers, withWholeFields } from './hl7fields'
import { pathLabel } from './paths'
import { Notation, Value, ValueOptions } from './Value'

const examplePlaceholder = 'MSH|^~\\&|SIGNALBOX||LAB||||ADT^A04||P|2.5\nPID|1'

const renderOption = ({ option: { value } }: { option: { value: string } }): ReactNode =>
  <span className="builder-option">{value}<span className="quiet">{hl7Name(value)}</span></span>

export function Hl7Changes({ index, target }: { index: number; target: IntegrationTarget }) {
  const editing = useEditing()
  const { source, steps } = editing.draft.model
  const at = ['targets', index]
  const { fields = [] } = target
  const relays = source.format === 'hl7' && !steps?.some((step) => step.group)
  const settings = target.hl7 ? ['hl7'] : target.file ? ['file'] : ['mail', 'attachment']
  const example = (
    <>
      <Text at={[...at, 'example']} label="builder.hl7.example" help="builder.hl7.example.help" rows={3} placeholder={examplePlaceholder} />
      {(target.example ?? target.each) && <EachSelect at={[...at, 'each']} label="builder.each" />}
    </>
  )
  return (
    <>
      {!relays && example}
      <div className="builder-heading"><h3>{t('builder.hl7.fields')}</h3></div>
      <p className="small quiet">{t(relays && !target.example ? 'builder.hl7.fields.help' : 'builder.hl7.fields.example')}</p>
      <EditingContext value={{ ...editing, fields: withWholeFields(editing.fields) }}>
        <div>{fields.map((field, i) => <Change key={`${i} ${field.to}`} at={[...at, 'fields', i]} field={field} />)}</div>
      </EditingContext>
      <AddPath used={fields.map(({ to }) => pathLabel(to))} onAdd={(to) => editing.set(at, { ...target, unchanged: undefined, fields: [...fields, { to, value: {} }] })} />
      <Dropped at={[...at, ...settings, 'drop']} />
      {target.hl7 && <Choice at={[...at, 'hl7', 'on_no_ack']} label="builder.hl7.noAck" group="noAck" values={['retry', 'wait']} />}
      {relays && <More title={t('builder.hl7.new')} open={!!(target.example ?? target.each)}>{example}</More>}
    </>
  )
}

function Change({ at, field }: { at: Path; field: IntegrationField }) {
  const { set } = useEditing()
  const [open, setOpen] = useState(false)
  const error = useError([...at, 'to'])
  const { to, clear = false, type = 'text', value } = field
  const path = pathLabel(to)
  return (
    <div className="builder-field" role="group" aria-label={path}>
      <div className="builder-wrap">
        <strong>{path}</strong>
        <div className="small quiet">{hl7Name(to)}</div>
        {error && <div className="small bad-text">{error}</div>}
      </div>
      <div className="builder-stack">
        {!clear && <Value at={[...at, 'value']} label={t('builder.valueOf', { name: path })} isMapping isConstant />}
        <Checkbox label={t('builder.hl7.clear')} checked={clear} onChange={(event) => set(at, event.currentTarget.checked ? { to, clear: true } : { to, value: {} })} />
      </div>
      <div>
        {value && <IconButton icon={SlidersHorizontal} label={t('builder.options')} aria-expanded={open} onClick={() => setOpen(!open)} />}
        <IconButton icon={Trash2} label={t('builder.removeNamed', { name: path })} onClick={() => set(at, undefined)} />
      </div>
      {open && value && (
        <div className="builder-stack builder-options">
          <div className="builder-grid">
            <Choice at={[...at, 'type']} label="builder.typeOf" group="type" values={['text', 'decimal', 'date', 'time', 'datetime', 'boolean']} onChange={(next) => set(at, { ...field, type: next, write: undefined })} />
            <ValueOptions at={[...at, 'value']} type={type} />
            <Notation at={[...at, 'write']} label="builder.write" type={type} placeholder={t('builder.write.standard')} />
            <Choice at={[...at, 'on_empty']} label="builder.emptyValue" group="emptyField" values={['text', 'null']} onChange={(next) => set([...at, 'on_empty'], next === 'null' ? next : undefined)} />
          </div>
          <Check at={[...at, 'required']} label="builder.field.required" />
          <Check at={[...at, 'retain']} label="builder.hl7.retain" />
        </div>
      )}
    </div>
  )
}

function AddPath({ used, onAdd }: { used: readonly string[]; onAdd: (path: string) => void }) {
  const { fields } = useEditing()
  const [text, setText] = useState('')
  const path = text.trim().toUpperCase()
  const matches = (one: string) => `${one} ${hl7Name(one) ?? ''}`.toUpperCase().includes(path)
  const offers = fieldOffers(fields).filter((one) => !used.includes(one) && matches(one))
  return (
    <form className="row" onSubmit={(event) => { event.preventDefault(); onAdd(path); setText('') }}>
      <Autocomplete
        className="grow" aria-label={t('builder.hl7.add')} placeholder={t('builder.hl7.add')} spellCheck={false} value={text} onChange={setText}
        data={offers.slice(0, 200)} filter={({ options }) => options} renderOption={renderOption}
      />
      <Button type="submit" variant="default" disabled={path === '' || used.includes(path)}>{t('builder.add')}</Button>
    </form>
  )
}

function Dropped({ at }: { at: Path }) {
  const { fields } = useEditing()
  const [names = [], set] = useSetting<string[]>(at)
  const choose = (next: string[]) => set(next.length > 0 ? [...new Set(next.map((name) => name.toUpperCase()))] : undefined)
  return <TagsInput label={t('builder.hl7.drop')} error={useError(at)} spellCheck={false} splitChars={[',', ' ']} data={segmentOffers(fields)} renderOption={renderOption} value={names} onChange={choose} />
}
