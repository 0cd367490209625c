import { Button, NumberInput, Select, Textarea, TextInput } from '@mantine/core'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { base64Of } from '../../../api/base64'
import { admin } from '../../../api/queries'
import type { MessageContent, Messages } from '../../../api/types'
import { titleOf } from '../../../shared/messages/words'
import { pickFiles } from '../../../shared/ui/file'
import { Panel } from '../../../shared/ui/Panel'
import { Failed, Shown } from '../../../shared/ui/states'
import { t, time } from '../../../text'
import { patternOf } from './draft'
import { formats, isTable, type Reading } from './model'
import { charsetOf, formatOf } from './sample'
import type { MapperForm } from './useMapper'

const maxSample = 2 << 20
let samples = 0

/** The changes to the draft for a new sample. Only the start of a large CSV file is needed. */
async function sampleOf(name: string, content: Blob) {
  const bytes = new Uint8Array(await content.slice(0, maxSample).arrayBuffer())
  const format = formatOf(name, bytes)
  if (content.size > maxSample && (format !== 'csv' || /\.(zip|gz)$/i.test(name))) throw new Error(t('mapper.error.size'))
  if (bytes.length === 0) throw new Error(t('mapper.error.empty'))
  return { sample: { id: ++samples, name, base64: base64Of(bytes) }, detected: { format, charset: format === 'csv' ? charsetOf(bytes) : '' } }
}

export function SampleSection({ mapper }: { mapper: MapperForm }) {
  const { cluster, draft, update, structure, sources, isDeployed } = mapper
  const [mode, setMode] = useState<'paste' | 'message'>()
  const load = useMutation({
    mutationFn: async (read: () => Promise<[string, Blob]>) => sampleOf(...await read()),
    // Another kind of document has other lists.
    onSuccess: (loaded) => update({ ...loaded, ...(!isDeployed && loaded.detected.format !== draft.detected.format && { each: undefined, track: undefined, reading: {}, edits: {} }) }),
  })
  const upload = () => pickFiles({ title: t('mapper.sample') }, ({ files: [file] }) => {
    setMode(undefined)
    if (file) load.mutate(async () => [file.name, await file.content()])
  })
  const paste = (text: string) => (text.trim() === '' ? update({ sample: undefined }) : load.mutate(() => Promise.resolve(['', new Blob([text])])))
  const found = draft.sample && structure.query.data
  return (
    <Panel title={t('mapper.sample')} className="guide-section">
      <div className="row wrap">
        <Button variant="default" onClick={upload}>{t('mapper.sample.upload')}</Button>
        <Button variant="default" aria-pressed={mode === 'paste'} onClick={() => setMode('paste')}>{t('mapper.sample.paste')}</Button>
        <Button variant="default" aria-pressed={mode === 'message'} onClick={() => setMode('message')}>{t('mapper.sample.message')}</Button>
      </div>
      {mode === 'paste' && <Textarea label={t('mapper.sample.text')} className="guide-input" rows={5} resize="vertical" spellCheck={false} onChange={(event) => paste(event.currentTarget.value)} />}
      {mode === 'message' && <MessageSelect cluster={cluster.id} onChange={(id) => load.mutate(() => inputOf(cluster.id, id))} />}
      {load.isError && <Failed error={load.error} />}
      {!draft.sample && <p className="small quiet">{t(isDeployed ? 'mapper.sample.again' : 'mapper.sample.help')}</p>}
      {draft.sample && structure.query.isError && <Failed error={structure.query.error} retry={() => void structure.query.refetch()} />}
      {found?.error && <div className="box bad" role="alert">{found.error}</div>}
      {sources.length > 0 && <p className="small quiet">{draft.sample?.name && <strong>{draft.sample.name}: </strong>}{t('mapper.sample.fields', { n: sources.length })} {found?.truncated && t('mapper.sample.truncated')}</p>}
      {(draft.sample || isDeployed) && <ReadingFields mapper={mapper} />}
    </Panel>
  )
}

async function inputOf(cluster: string, id: string): Promise<[string, Blob]> {
  const { input, omitted } = await admin<MessageContent>(cluster, `messages/${encodeURIComponent(id)}/content`)
  if (!input) throw new Error(omitted ?? t('mapper.message.none'))
  return ['', new Blob([input.base64 === undefined ? input.text ?? '' : Uint8Array.from(atob(input.base64), (byte) => byte.charCodeAt(0))])]
}

function MessageSelect({ cluster, onChange }: { cluster: string; onChange: (id: string) => void }) {
  const recent = useQuery({
    queryKey: ['mapper-messages', cluster], gcTime: 0,
    queryFn: async ({ signal }) => (await admin<Messages>(cluster, 'messages?limit=1000', { signal })).items.filter((one) => one.input),
  })
  return (
    <Shown of={recent}>
      {(items) => (items.length === 0
        ? <p className="small quiet">{t('mapper.message.none')}</p>
        : (
          <Select
            label={t('mapper.message')} description={t('mapper.message.help')} searchable limit={50} allowDeselect={false} onChange={(id) => id !== null && onChange(id)}
            data={items.map((one) => ({ value: one.id, label: `${time(one.at)} · ${titleOf(one)} · ${one.cid}` }))}
          />
        ))}
    </Shown>
  )
}

const charsets = ['windows-1252', 'windows-1250', 'windows-1251', 'iso-8859-1', 'iso-8859-2', 'iso-8859-15', 'ibm850', 'macintosh', 'utf-16le', 'shift_jis', 'gb18030']

export const decimalMarks = () => [{ value: 'comma', label: t('mapper.decimal.comma') }, { value: 'point', label: t('mapper.decimal.point') }]

function ReadingFields({ mapper: { draft, update, mapping: { reading, fields, inbox }, isDeployed } }: { mapper: MapperForm }) {
  const set = (change: Partial<Reading>) => update({ reading: { ...draft.reading, ...change } })
  const text = (name: 'delimiter' | 'sheet' | 'dateFormat' | 'zone', placeholder: string) =>
    <TextInput label={t(`mapper.reading.${name}`)} placeholder={placeholder} maxLength={100} spellCheck={false} value={reading[name]} onChange={(event) => set({ [name]: event.currentTarget.value })} />
  return (
    <div className="mapper-grid">
      <Select
        label={t('mapper.reading.format')} allowDeselect={false} disabled={isDeployed} value={reading.format} data={formats.map((value) => ({ value, label: value.toUpperCase() }))}
        onChange={(format) => update({ reading: { ...draft.reading, format: format ?? 'csv' }, each: undefined, edits: {} })}
      />
      {reading.format === 'csv' && text('delimiter', t('mapper.detected'))}
      {reading.format === 'csv' && (
        <Select label={t('mapper.reading.charset')} placeholder="UTF-8" clearable data={[...new Set([...charsets, reading.charset])].filter(Boolean)} value={reading.charset || null} onChange={(charset) => set({ charset: charset ?? '' })} />
      )}
      {reading.format === 'xlsx' && inbox !== '' && text('sheet', t('mapper.reading.firstSheet'))}
      {isTable(reading.format) && <NumberInput label={t('mapper.reading.skip')} min={0} max={1000} allowDecimal={false} allowNegative={false} hideControls value={reading.skip} onChange={(skip) => set({ skip: Number(skip) })} />}
      <Select label={t('mapper.reading.decimal')} placeholder="1249.50" data={decimalMarks()} value={reading.decimal || null} onChange={(decimal) => set({ decimal: decimal ?? '' })} />
      {text('dateFormat', 'yyyy-MM-dd')}
      {fields.some((field) => field.type === 'dateTime' && field.from.length > 0) && text('zone', 'Europe/Berlin')}
      {inbox !== '' && !isDeployed && <TextInput label={t('mapper.pattern')} maxLength={200} spellCheck={false} value={patternOf(draft)} onChange={(event) => update({ pattern: event.currentTarget.value })} />}
    </div>
  )
}
