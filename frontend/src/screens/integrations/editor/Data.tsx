// The sample's records at the selected part.
import { Loader, SegmentedControl } from '@mantine/core'
import { Table2 } from 'lucide-react'
import { memo, useMemo, useState } from 'react'
import { shown, writeJSON } from '../../../api/json'
import { getAt } from '../../../api/pointer'
import type { Cause, IntegrationPreviewData, IntegrationPreviewRejection } from '../../../api/types'
import { withLabels } from '../../../shared/integrations/labels'
import { causeText, Original } from '../../../shared/ui/Cause'
import { Blank } from '../../../shared/ui/states'
import { currentLanguage, t } from '../../../text'
import { cellsOf, stateLabel, unwrapped } from './cells'
import { useEditing } from './context'
import { More } from './controls'
import { DifferingFields } from './DifferingFields'
import { FilePreview } from './FilePreview'
import { writesHl7 } from './hl7fields'
import { Hl7Preview, isHl7Result } from './Hl7Preview'
import { MailPreview, type TableMail } from './MailPreview'
import { waits } from './outcome'
import type { Entry } from './parts'
import { SampleParameters } from './Reply'
import { SampleInput, SampleMail } from './Sample'
import { asksForEmpty } from './tableMode'
import { useTerms } from './terms'

export function Data({ entry }: { entry: Entry }) {
  const { draft: { model, sample, preview, analysis, version, synced, failure, opened } } = useEditing()
  const data = preview?.data
  const error = analysis?.error ?? preview?.error
  const isBusy = synced !== version && !failure
  const [hadData] = useState((data ?? sample) !== undefined)
  const title = t(!entry.member ? 'builder.sample' : entry.member.list === 'steps' ? 'builder.data.step' : 'builder.data.target')
  const hint = model.source.format === 'bytes' ? 'builder.sample.bytes' : opened ? 'builder.sample.again' : model.source.channel ? 'builder.sample.help' : 'builder.sample.fetch.help'
  return (
    <section className="panel builder-pane builder-data" aria-label={t('builder.preview')} aria-busy={isBusy}>
      <div className="builder-heading">
        <h2>{title}</h2>
        {isBusy && <Loader size={14} aria-hidden />}
        <span className="small quiet cut">{sample?.name}</span>
      </div>
      {(entry.id === 'source' || !hadData) && <SampleInput />}
      <SampleMail />
      <SampleParameters />
      {error && <div className="box bad builder-wrap" role="alert"><strong>{t('builder.sample.failed')}</strong> {t('builder.sample.failed.help')}<Original text={withLabels(error)} /></div>}
      {!data && !error && !sample && <Blank icon={Table2} title={t('builder.sample.none')}><p className="quiet">{t(hint)}</p></Blank>}
      {data && <DifferingFields />}
      {data && <Stage entry={entry} data={data} />}
    </section>
  )
}

function Stage({ entry: { stage, member, rejects }, data }: { entry: Entry; data: IntegrationPreviewData }) {
  const { steps, targets } = useEditing().draft.model
  const [side, setSide] = useState('after')
  const before = member && ((member.list === 'steps' ? data.steps.slice(0, member.index) : data.steps).findLast((one) => !one.incomplete) ?? data.source)
  const isIncomplete = !stage || stage.incomplete === true
  const { count, records } = (side === 'before' || isIncomplete ? before : stage) ?? data.source
  const target = member?.list === 'targets' && records === stage?.records ? targets[member.index] : undefined
  const displayed = useMemo(() => (target ? records.map((record) => unwrapped(target, record)) : records), [target, records])
  // The records can still be those of the previous settings.
  const showsMails = target?.mail?.table !== undefined && records.every((record) => Array.isArray(getAt(record, ['table', 'rows'])))
  const showsHl7 = target !== undefined && writesHl7(target) && records.every(isHl7Result)
  const files = target && stage?.files
  const rejected = data.rejected.filter((one) => !member || one.stage === rejects)
  return (
    <>
      {isIncomplete && <p className="small warn-text">{t('builder.data.incomplete')}</p>}
      <div className="row">
        <span className="grow small quiet">{t('builder.records', { n: count })}{count > records.length && `, ${t('builder.data.first', { n: records.length })}`}</span>
        {before && !isIncomplete && <SegmentedControl aria-label={t('builder.preview')} value={side} onChange={setSide} data={[{ value: 'before', label: t('builder.data.input') }, { value: 'after', label: t('builder.data.output') }]} />}
      </div>
      {records.length > 0 && showsMails && <MailPreview mails={records as TableMail[]} />}
      {records.length > 0 && showsHl7 && <Hl7Preview results={records} />}
      {files && <FilePreview files={files} />}
      {records.length > 0 && !showsMails && !showsHl7 && !files && <Records records={displayed} asDocuments={target !== undefined && !target.sql && !target.statement} updatesRows={asksForEmpty(target?.sql?.mode)} />}
      {data.repeated_lines && (!member || target?.sql?.key) && <p className="small warn-text">{t('builder.repeatedKeys', { n: data.counts.repeated ?? 0, lines: data.repeated_lines.join(', ') })}</p>}
      <Stopped title={t('builder.waiting')} tone="warn-text" all={rejected.filter(waits)} />
      <Stopped title={t('builder.rejected')} tone="bad-text" all={rejected.filter((one) => !waits(one))} />
      {member?.list === 'steps' && steps?.[member.index]?.changed && <p className="small quiet">{t('builder.changed.preview')}</p>}
      {data.truncated && <p className="small quiet">{t('builder.preview.more')}</p>}
      {member?.list === 'targets' && !isIncomplete && <p className="small quiet">{t('builder.preview.help')}</p>}
    </>
  )
}

const maxCells = 100

/** A table; with `asDocuments`, records that have lists are shown as JSON. */
const Records = memo(({ records, asDocuments, updatesRows }: { records: readonly unknown[]; asDocuments: boolean; updatesRows: boolean }) => {
  const isJSON = asDocuments && records.some((record) => cellsOf(record).some(([, value]) => Array.isArray(value)))
  return (
    <div className="builder-records" tabIndex={0} role="group" aria-label={t('builder.results')}>
      {isJSON ? records.map((record, i) => <pre key={i}>{writeJSON(record, 2)}</pre>) : <Table records={records} absent={t(updatesRows ? 'builder.data.unchanged' : 'builder.data.absent')} />}
    </div>
  )
})

/** A single record has one row per field. `absent` stands for a field that only other records have. */
function Table({ records, absent }: { records: readonly unknown[]; absent: string }) {
  const rows = records.slice(0, maxCells).map((record) => new Map(cellsOf(record)))
  // The fields that steps have added come first, so that they are visible without scrolling.
  const names = [...new Set(rows.flatMap((row) => [...row.keys()]))].sort((a, b) => Number(b.startsWith('$')) - Number(a.startsWith('$')))
  const termOf = useTerms()
  const header = (name: string, scope: string) => <th key={name} scope={scope} data-added={name.startsWith('$') || undefined}>{name}<Term text={termOf(name)} /></th>
  const [only] = rows
  if (only && rows.length === 1) return <table><tbody>{names.map((name) => <tr key={name}>{header(name, 'row')}<Cell name={name} value={only.get(name)} absent={absent} isFirst /></tr>)}</tbody></table>
  const columns = names.slice(0, maxCells)
  return (
    <table>
      <thead><tr>{columns.map((name) => header(name, 'col'))}</tr></thead>
      <tbody>{rows.map((row, i) => <tr key={i}>{columns.map((name) => <Cell key={name} name={name} value={row.get(name)} absent={absent} isFirst={i === 0} />)}</tr>)}</tbody>
    </table>
  )
}

const Term = ({ text }: { text: string | undefined }) => text && <span className="builder-term">{text}</span>

function Cell({ name, value, absent, isFirst }: { name: string; value: unknown; absent: string; isFirst: boolean }) {
  const termOf = useTerms()
  if (Array.isArray(value)) return <td><More title={t('builder.elements', { n: value.length })} open={isFirst && value.length <= 5}><Table records={value} absent={absent} /></More></td>
  const state = stateLabel(value, absent)
  return state === undefined ? <td>{shown(value).slice(0, 2000)}<Term text={typeof value === 'string' ? termOf(name, value) : undefined} /></td> : <td className="quiet"><i>{state}</i></td>
}

/** In English, the server's sentence is shown, because it has the most details. */
const translated = (cause: Cause | undefined): string | undefined => (currentLanguage() === 'en' ? undefined : causeText(cause))

function Stopped({ title, tone, all }: { title: string; tone: string; all: readonly IntegrationPreviewRejection[] }) {
  if (all.length === 0) return null
  return (
    <>
      <h3 className={tone}>{title}</h3>
      <div className="builder-records builder-rejected" tabIndex={0} role="group" aria-label={title}>
        <table>
          <thead><tr><th>{t('builder.line')}</th><th>{t('builder.reason')}</th></tr></thead>
          <tbody>
            {all.map(({ line, reason, cause, record }, i) => <tr key={i}><td>{line}</td><td><details><summary>{translated(cause) ?? withLabels(reason)}</summary><pre>{writeJSON(record, 2)}</pre></details></td></tr>)}
          </tbody>
        </table>
      </div>
    </>
  )
}
