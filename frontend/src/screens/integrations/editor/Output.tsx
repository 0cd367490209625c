// The settings of files and mails.
import { Checkbox } from '@mantine/core'
import { X } from 'lucide-react'
import type { Path } from '../../../api/pointer'
import type { IntegrationMail, IntegrationOutput } from '../../../api/types'
import { type Key, t } from '../../../text'
import { Create, typeOf } from './Connection'
import { useEditing, useError, useSetting } from './context'
import { AddButton, charsets, Check, Choice, Choices, IconButton, More, Text } from './controls'
import { put } from './draft'
import { isMailPerRun, isPerRun, nameFor } from './defaults'
import { FileLayout } from './Layout'
import { Template } from './Template'

const extensionOf = (format: string): string => ({ fixed: 'txt', bytes: 'pdf' })[format] ?? format

export function OutputSettings({ at, output }: { at: Path; output: IntegrationOutput }) {
  const { draft: { model, targets }, set } = useEditing()
  const { format, per, pgp, if_exists } = output
  const reader = output.for ?? (at.at(-1) === 'file' ? undefined : 'spreadsheet')
  const split = (next: string) => {
    // Attachments can share a name, and the name of a group's file follows automatically.
    const { namePart } = targets[Number(at[1])] ?? {}
    const stays = next === 'record' && (at.at(-1) !== 'file' || output.name.startsWith(`{$meta.stem}-${namePart}.`))
    set(at, { ...output, per: next, name: stays ? output.name : nameFor(next, output.name) })
  }
  const isCopy = model.source.format === 'bytes'
  const reformat = (next: string) => {
    const name = next === 'bytes' && isCopy ? '{$meta.file}' : output.name.replace(`.${extensionOf(format)}`, `.${extensionOf(next)}`)
    set(at, { name: next === 'bytes' && !isCopy ? nameFor('record', name) : name, format: next, per: next === 'bytes' ? undefined : per, pgp, if_exists })
    if (output.layout || [next, format].some((one) => ['bytes', 'hl7', 'fixed'].includes(one))) for (const setting of ['fields', 'example', 'each', 'unchanged']) set([...at.slice(0, 2), setting], undefined)
    else set([...at.slice(0, 2), 'fields'], model.targets[Number(at[1])]?.fields?.map((field) => put(field, ['cell_format'], undefined)))
    if (next === 'bytes' && isCopy) set([...at.slice(0, 2), 'unchanged'], true)
  }
  const lineEnd = <Choice at={[...at, 'line_end']} label="builder.file.lineEnd" group="lineEnd" values={reader === 'spreadsheet' ? ['crlf', 'lf'] : ['lf', 'crlf']} />
  return (
    <>
      <div className="builder-grid">
        <Choice at={[...at, 'format']} label="builder.reading.format" group="format" values={['csv', 'xlsx', 'fixed', 'json', 'jsonl', 'xml', 'hl7', 'bytes']} help={format === 'bytes' && !isCopy ? 'builder.file.embedded' : undefined} onChange={reformat} />
        {format !== 'bytes' && <Choice at={[...at, 'per']} label="builder.file.per" group="per" values={['run', 'record']} onChange={split} />}
      </div>
      {format === 'csv' && <Choice at={[...at, 'for']} label="builder.file.for" group="for" values={at.at(-1) === 'file' ? ['program', 'spreadsheet'] : ['spreadsheet', 'program']} placeholder={reader ? undefined : t('builder.choose')} />}
      <Template at={[...at, 'name']} label="builder.file.name" perRun={isPerRun(output)} />
      {format === 'xlsx' && <Template at={[...at, 'sheet']} label="builder.reading.sheet" placeholder="Sheet1" />}
      {format === 'xlsx' && <p className="small quiet">{t(at.at(-1) === 'file' ? 'builder.file.sheets.shared' : 'builder.file.sheets')}</p>}
      {format === 'fixed' && <div className="builder-grid"><Text at={[...at, 'charset']} label="builder.reading.charset" placeholder="ASCII" offers={[...charsets, 'utf-8']} />{lineEnd}</div>}
      {['fixed', 'csv', 'xlsx'].includes(format) && <FileLayout at={at} output={output} />}
      <More title={t('builder.file.more')} open={pgp !== undefined || format === 'bytes'}>
        <div className="builder-grid">
          {format === 'csv' && <Choice at={[...at, 'delimiter']} label="builder.reading.delimiter" group="delimiter" values={[',', ';', '\t', '|']} />}
          {format === 'csv' && <Text at={[...at, 'charset']} label="builder.reading.charset" placeholder="UTF-8" offers={['utf-8-bom', ...charsets]} />}
          {format === 'csv' && lineEnd}
          {format === 'xml' && <Text at={[...at, 'root']} label="builder.file.root" />}
          {at.at(-1) === 'file' && <Choice at={[...at, 'if_exists']} label="builder.file.exists" group="exists" values={['fail', 'replace', 'rename']} />}
        </div>
        {format === 'csv' && !output.layout && <Checkbox label={t('builder.file.header')} checked={output.header !== false} onChange={(event) => set([...at, 'header'], event.currentTarget.checked ? undefined : false)} />}
        <Encryption at={at} output={output} />
      </More>
    </>
  )
}

function Encryption({ at, output }: { at: Path; output: IntegrationOutput }) {
  const editing = useEditing()
  const keys = editing.existing.filter((one) => one.kind === 'security' && typeOf(one) === 'pgp').map((one) => one.name)
  const toggle = (on: boolean) => editing.set(at, { ...output, name: output.name.replace(/(\.pgp)?$/, on ? '.pgp' : ''), pgp: on ? {} : undefined })
  return (
    <>
      <Checkbox label={t('builder.pgp')} error={useError([...at, 'pgp'])} checked={output.pgp !== undefined} onChange={(event) => toggle(event.currentTarget.checked)} />
      {output.pgp && (
        <div className="builder-stack builder-nested">
          <div>
            <Choices at={[...at, 'pgp', 'encrypt']} label="builder.pgp.encrypt" options={keys.map((value) => ({ value, label: value }))} />
            <Create kind="security" at={['model', ...at, 'pgp', 'encrypt', output.pgp.encrypt?.length ?? 0]} types={['pgp']}>{t('builder.pgp.create')}</Create>
          </div>
          <Choice at={[...at, 'pgp', 'sign']} label="builder.pgp.sign" values={keys} placeholder={t('builder.none')} />
          <Check at={[...at, 'pgp', 'armor']} label="builder.pgp.armor" />
        </div>
      )}
    </>
  )
}

export function MailSettings({ at, mail }: { at: Path; mail: IntegrationMail }) {
  const { draft: { model }, set } = useEditing()
  const perRun = isMailPerRun(mail)
  const attach = (on: boolean) => {
    const isBytes = model.source.format === 'bytes'
    const attachment = isBytes ? { name: '{$meta.file}', format: 'bytes' } : { name: `${model.name}-{$meta.time|yyyy-MM-dd}.xlsx`, format: 'xlsx' }
    set([...at, 'attachment'], on ? attachment : undefined)
    set([...at, 'table'], undefined)
    set([...at.slice(0, 2), 'unchanged'], (on && isBytes) || undefined)
    set([...at.slice(0, 2), 'fields'], undefined)
  }
  const showTable = (on: boolean) => {
    attach(false)
    set([...at, 'table'], on ? { per: model.steps?.some((step) => step.group) ? 'record' : 'run' } : undefined)
    if (!on) set([...at.slice(0, 2), 'each'], undefined)
  }
  return (
    <>
      <Recipients at={[...at, 'to']} label="builder.mail.to" least={1} perRun={perRun} />
      <Recipients at={[...at, 'cc']} label="builder.mail.cc" least={0} perRun={perRun} />
      <div className="row wrap">
        <AddButton label="builder.mail.addTo" onClick={() => set([...at, 'to'], [...mail.to?.length ? mail.to : [''], ''])} />
        <AddButton label="builder.mail.addCc" onClick={() => set([...at, 'cc'], [...mail.cc ?? [], ''])} />
      </div>
      <Template at={[...at, 'subject']} label="builder.mail.subject" perRun={perRun} />
      <Template at={[...at, 'text']} label="builder.mail.text" rows={3} perRun={perRun} />
      {model.source.format !== 'bytes' && (
        <Checkbox label={t('builder.mail.table')} description={t('builder.mail.table.help')} checked={mail.table !== undefined} onChange={(event) => showTable(event.currentTarget.checked)} />
      )}
      {mail.table && (
        <div className="builder-stack builder-nested">
          <Choice at={[...at, 'table', 'per']} label="builder.mail.per" group="per" values={['run', 'record']} />
          <Template at={[...at, 'table', 'footer']} label="builder.mail.footer" rows={2} perRun={perRun} />
        </div>
      )}
      <Checkbox label={t('builder.mail.attach')} description={t('builder.mail.attach.help')} checked={mail.attachment !== undefined} onChange={(event) => attach(event.currentTarget.checked)} />
      {mail.attachment && <OutputSettings at={[...at, 'attachment']} output={mail.attachment} />}
    </>
  )
}

function Recipients({ at, label, least, perRun }: { at: Path; label: Key; least: number; perRun: boolean }) {
  const [addresses = [], set] = useSetting<string[]>(at)
  const error = useError(at)
  return Array.from({ length: Math.max(least, addresses.length) }, (_, i) => (
    <div key={i} className="builder-line">
      <div><Template at={[...at, i]} label={label} placeholder="name@example.com" perRun={perRun} />{error && <p className="small bad-text">{error}</p>}</div>
      {addresses.length > least && <IconButton icon={X} label={t('builder.removeNamed', { name: addresses[i] || t(label) })} onClick={() => set(addresses.toSpliced(i, 1))} />}
    </div>
  ))
}
