import { Autocomplete, Checkbox, Select } from '@mantine/core'
import { useState } from 'react'
import { getAt } from '../../../api/pointer'
import { useKinds } from '../../../api/queries'
import { zoneNames } from '../../../shared/jobs/zones'
import { t } from '../../../text'
import { withDefinition } from './Connection'
import { useEditing, useError } from './context'
import { charsets, Check, Choice, Count, datePatterns, KindSelect, More, Text } from './controls'
import { type Draft, put } from './draft'
import { isDownload, withFolderSetting } from './files'
import { SourceLayout } from './Layout'
import { isEdi } from './layouts'
import { sourceKind } from './parts'
import { pathOptions, prefixesOf } from './paths'
import { PositionSettings, withPositionOf } from './Position'
import { PagingSettings, QuerySettings, RequestSettings } from './Read'
import { SourceFields } from './SourceFields'
import { ChannelSettings, JobSettings, MoreTriggerSettings } from './Trigger'

const formats = ['csv', 'xlsx', 'json', 'jsonl', 'xml', 'fixed', 'lines', 'hl7', 'edifact', 'x12', 'form', 'text', 'bytes']
const tables = ['csv', 'xlsx', 'fixed']

export function SourceSettings() {
  const { cluster, draft: { model: { source } }, gallery, existing, edit } = useEditing()
  const kinds = useKinds(cluster.id).data ?? []
  const schema = kinds.find((one) => one.name === (source.channel ? 'channel' : 'job'))
  const transports = (getAt(kinds.find((one) => one.name === 'channel')?.schema, ['properties', 'transport', 'enum']) ?? []) as string[]
  const kind = sourceKind(source)
  // The fields are retained, so that the mapping survives a change of the transport.
  const choose = (next: string) => edit((now): Draft => {
    const starter = gallery.sources.find((one) => sourceKind(one.model.source) === next)
    const start = starter?.model.source ?? { channel: { transport: next }, format: 'json' }
    const { channel, job, query: _, request: __, attachments: ___, ...reading } = source
    const acceptsFormat = source.format === 'json' || !['topic', 'sql', 'modbus', 'opcua'].includes(next)
    const isSimilar = acceptsFormat && !!channel && !!start.channel && !!source.fields?.length
    const retained = isSimilar ? reading : { fields: source.fields, zone: source.zone, ...(job && start.job && { job }) }
    const changed = put({ ...now, ...(!isSimilar && { sample: undefined, analysis: undefined }) }, ['model', 'source'], withPositionOf(source, { ...start, ...retained }))
    const needed = starter?.definitions.find((one) => one.kind === 'security' || one.name === start.channel?.['connection'])
    return needed ? withDefinition(changed, existing, ['source', 'channel', ...(needed.kind === 'security' ? ['security', 0] : ['connection'])], needed) : changed
  })
  return (
    <>
      <KindSelect label="builder.source.kind" group="source" kinds={[...new Set([...gallery.sources.map((one) => sourceKind(one.model.source)), ...transports, kind])]} value={kind} onChange={choose} />
      {source.query && <QuerySettings at={['source', 'query']} example="SELECT sku, qty FROM stock" />}
      {source.request && <RequestSettings at={['source', 'request']} example={isDownload(source) ? '/export.csv' : '/items'} />}
      {source.request && (!isDownload(source) || source.request.paging) && <PagingSettings at={['source', 'request', 'paging']} />}
      {(source.query || source.request || source.position) && <PositionSettings />}
      {schema && (source.channel ? <ChannelSettings key={kind} kind={schema} transport={kind} /> : <JobSettings kind={schema} />)}
      <div className="builder-heading"><h3>{t('builder.reading')}</h3></div>
      <Reading kind={kind} />
      {(['fixed', 'csv'].includes(source.format ?? '') || isEdi(source.format)) && <SourceLayout />}
      {source.format === 'bytes' && (kind !== 'imap' || source.attachments) && <Unpacking />}
      <div>
        {source.format !== 'bytes' && <MoreReading />}
        {source.format !== 'bytes' && <SourceFields at={['source', 'fields']} flat={tables.includes(source.format ?? '') && !source.layout} hl7={source.format === 'hl7'}>{['xml', 'hl7', 'edifact', 'x12'].includes(source.format ?? '') && <Repeated />}</SourceFields>}
        {schema && <MoreTriggerSettings key={kind} kind={schema} />}
      </div>
    </>
  )
}

function Reading({ kind }: { kind: string }) {
  const { draft: { model: { source }, analysis }, set } = useEditing()
  const { format = '' } = source
  const reformat = (next: string) => {
    for (const name of ['records', 'delimiter', 'sheet', 'columns', 'no_header', 'skip', 'skip_last', 'footer', 'quote', 'byte_positions', 'record_length', 'layout', 'message_type']) set(['source', name], undefined)
    if (source.layout || isEdi(next)) for (const name of ['fields', 'decimal']) set(['source', name], undefined)
    if (next === 'bytes' || format === 'bytes') set(['source', 'entries'], undefined)
    if (source.request && next !== (format || 'json')) set(['source', 'request'], { ...source.request, records: undefined, paging: undefined })
    set(['source', 'format'], next)
  }
  return (
    <div className="builder-grid">
      {kind === 'imap' && <Text at={['source', 'attachments']} label="builder.reading.attachments" placeholder="*.csv" />}
      {kind !== 'query' && <Choice at={['source', 'format']} label="builder.reading.format" group="format" values={source.request ? formats.filter((one) => one !== 'form') : formats} placeholder={t('builder.detected')} onChange={reformat} />}
      {(['json', 'xml'].includes(format) || (source.layout && !isEdi(format))) && !source.query && !source.request && <RecordList />}
      {isEdi(format) && <Text at={['source', 'message_type']} label="builder.reading.messageType" placeholder={t('builder.reading.messageType.any')} />}
      {format === 'xlsx' && <Text at={['source', 'sheet']} label="builder.reading.sheet" placeholder={t('builder.reading.firstSheet')} offers={analysis?.sheets ?? []} />}
      {source.columns && <Text at={['source', 'columns']} label="builder.reading.columns" placeholder="sku:1-8,name:30" />}
      {format !== 'bytes' && !isEdi(format) && <Choice at={['source', 'decimal']} label="builder.reading.decimal" group="decimal" values={['point', 'comma']} placeholder={t('builder.reading.notSet')} />}
      {format !== 'bytes' && <Text at={['source', 'date_format']} label="builder.reading.dateFormat" placeholder="yyyy-MM-dd" offers={datePatterns} />}
    </div>
  )
}

const codePages = ['cp437', 'cp850', 'cp852', 'cp866', 'gbk', 'shift_jis']

function EntryCharset() {
  return <Text at={['source', 'entry_charset']} label="builder.reading.entryCharset" placeholder="UTF-8" offers={codePages} />
}

function Unpacking() {
  const { draft: { model: { source } }, edit, set } = useEditing()
  return (
    <>
      <Text at={['source', 'entries']} label="builder.unpack" help="builder.unpack.help" placeholder={t('builder.unpack.none')} offers={['*', '*.pdf']} onChange={(pattern) => edit((now) => withFolderSetting(now, ['entries'], pattern || undefined))} />
      {source.entries && <EntryCharset />}
      {source.entries && <Checkbox label={t('builder.unpack.empty')} checked={source.on_empty === 'skip'} onChange={(event) => set(['source', 'on_empty'], event.currentTarget.checked ? 'skip' : undefined)} />}
    </>
  )
}

/** All paths follow the list, so it changes only once the user has finished typing. */
function RecordList() {
  const { draft: { model: { source }, analysis, records }, edit } = useEditing()
  const [typed, setTyped] = useState<string>()
  const current = (records && !records.error ? records.list : source.records) ?? ''
  const error = useError(['source', 'records'])
  const choose = (list = current) => {
    setTyped(undefined)
    if (list !== current || records?.error) edit((now) => ({ ...now, records: list === current ? undefined : { list } }))
  }
  const lists = analysis?.lists ?? []
  return (
    <Autocomplete
      label={t('builder.reading.records')} placeholder={t('builder.reading.whole')} spellCheck={false} error={records?.error ?? error} data={lists} limit={50} filter={({ options }) => options}
      value={typed ?? current} onChange={(text) => (lists.includes(text) ? choose(text) : setTyped(text))} onBlur={() => choose(typed)} onKeyDown={({ key }) => key === 'Enter' && choose(typed)}
    />
  )
}

function MoreReading() {
  const { source, steps, targets } = useEditing().draft.model
  const { format = '', channel } = source
  const addsUnmatched = steps?.some(({ lookup }) => lookup?.unmatched === 'add') && !targets.some(({ sql }) => sql?.mode === 'mirror')
  const isTable = tables.includes(format) && !source.layout
  const downloads = isDownload(source)
  return (
    <More title={t('builder.reading.more')}>
      <div className="builder-grid">
        {format === 'csv' && <Choice at={['source', 'delimiter']} label="builder.reading.delimiter" group="delimiter" values={[',', ';', '\t', '|']} placeholder={t('builder.detected')} />}
        {format === 'csv' && <Text at={['source', 'quote']} label="builder.reading.quote" placeholder={t('builder.detected')} offers={['"', "'", 'none']} />}
        {format === 'fixed' && <Count at={['source', 'record_length']} label="builder.reading.recordLength" />}
        {(channel?.transport === 'file' || downloads || !!source.min_records) && <Count at={['source', 'min_records']} label="builder.reading.minRecords" placeholder="0" />}
        {(channel || downloads) && format !== 'xlsx' && <Text at={['source', 'charset']} label="builder.reading.charset" placeholder="UTF-8" offers={charsets} />}
        {tables.includes(format) && <Count at={['source', 'skip']} label="builder.reading.skip" placeholder="0" />}
        {isTable && <Count at={['source', 'skip_last']} label="builder.reading.skipLast" placeholder="0" />}
        {(isTable || !!source.footer) && <Text at={['source', 'footer']} label="builder.reading.footer" placeholder={t('builder.detected')} />}
        {(channel || source.request) && <Text at={['source', 'entries']} label="builder.reading.entries" placeholder="*.csv" />}
        {(channel || source.request) && <EntryCharset />}
        <Text at={['source', 'zone']} label="builder.source.zone" placeholder="UTC" offers={zoneNames()} />
        <Choice at={['source', 'on_empty']} label="builder.reading.empty" group="empty" values={['skip', 'write', 'fail']} placeholder={addsUnmatched ? t('builder.reading.empty.unmatched') : undefined} />
      </div>
      {format === 'fixed' && <Check at={['source', 'byte_positions']} label="builder.reading.bytePositions" />}
      {source.request && <Check at={['source', 'request', 'allow_partial']} label="builder.reading.partial" />}
      {isTable && format !== 'fixed' && <Check at={['source', 'no_header']} label="builder.reading.noHeader" />}
    </More>
  )
}

/** A sample does not show that an element can repeat if it occurs only once. */
function Repeated() {
  const { draft, edit } = useEditing()
  const { format, fields = [] } = draft.model.source
  const segment = format === 'hl7' ? /^\w{3}(?=-)/ : /^(?!\$)(?!.*(\w{2,3})\[\]\.\1-).*\w(?=-\d)/
  const elements = format === 'xml' ? prefixesOf(fields).filter((path) => !/\[\]$|[@#]/.test(path)) : fields.flatMap(({ path }) => segment.exec(path)?.[0] ?? [])
  return (
    <Select
      key={elements.join()} label={t('builder.repeated')} placeholder={t('builder.choose')} searchable data={pathOptions(elements)}
      onChange={(from) => from && edit((now) => ({ ...now, renames: [...now.renames, { from, to: `${from}[]` }] }))}
    />
  )
}
