// The result of a rehearsal: its counts, its differences, and what it has omitted.
import { Button } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { shown, writeJSON } from '../../api/json'
import type { Cluster, Difference, Omission, Rehearsal } from '../../api/types'
import { optionalText, t } from '../../text'
import { listed } from '../changes/RollBack'
import { Original } from '../ui/Cause'
import { labelOfID } from '../ui/kinds'
import { extentText, fieldTitle } from './rows'
import { SamplesOffer } from './SamplesOffer'
import { countsText } from './verdict'
import './rehearsal.css'

/** The next steps that the screen can take for the user. */
export interface Remedies {
  onEnabled: () => void
  allowReads: () => void
}

interface Props {
  cluster: Cluster
  of: Rehearsal
  remedies?: Remedies | undefined
}

function groupsOf<T>(items: T[], keyOf: (item: T) => string): [T, ...T[]][] {
  const groups = new Map<string, [T, ...T[]]>()
  for (const item of items) groups.set(keyOf(item), [...groups.get(keyOf(item)) ?? [], item] as [T, ...T[]])
  return [...groups.values()]
}

const firstShown = 8

export function Report({ cluster, of, remedies }: Props): ReactNode {
  const { differences = [], omissions = [], omitted = 0 } = of
  const [all, setAll] = useState(false)
  const visible = all ? differences : differences.slice(0, firstShown)
  if (of.total === 0 && omissions.length === 1 && omissions[0]?.reason === 'unaffected') return <p>{t('rehearsal.reason.unaffected')}</p>
  return (
    <>
      <p className="rehearsal-counts">{countsText(of)}</p>
      {of.up_to_first_write > 0 && <p>{t('rehearsal.upToFirstWrite', { n: of.up_to_first_write })}</p>}
      {groupsOf(visible, (one) => JSON.stringify([one.source, one.target ?? ''])).map((group) => <Differences key={`${group[0].source}\n${group[0].target}`} of={group} />)}
      {visible.length < differences.length && <p><button type="button" className="link" onClick={() => setAll(true)}>{t('rehearsal.showAll', { n: differences.length })}</button></p>}
      {omitted > 0 && <p>{t('rehearsal.omitted', { n: omitted })}</p>}
      {groupsOf(omissions, (one) => (optionalText(`rehearsal.reason.${one.reason}`) ? one.reason : one.text)).map((group) => (
        <Omissions key={group[0].reason + group[0].text} cluster={cluster} of={group} remedies={remedies} />
      ))}
    </>
  )
}

function Differences({ of }: { of: [Difference, ...Difference[]] }): ReactNode {
  const [{ source, target }] = of
  return (
    <table className="diff">
      <caption>{[source, target || (of.some((one) => one.field) && t(of.every((one) => one.setting) ? 'rehearsal.settings' : 'rehearsal.response'))].filter(Boolean).join(' → ')}</caption>
      <thead>
        <tr><th>{t('rehearsal.column.field')}</th><th>{t('rehearsal.column.difference')}</th><th>{t('rehearsal.column.before')}</th><th>{t('rehearsal.column.after')}</th></tr>
      </thead>
      {of.map((one) => <Rows key={`${one.kind} ${one.field}`} of={one} />)}
    </table>
  )
}

function Rows({ of }: { of: Difference }): ReactNode {
  const { field, kind, example, setting } = of
  const absent = (accepted: boolean): string => t(accepted ? 'rehearsal.accepted' : 'rehearsal.absent')
  return (
    <tbody>
      <tr>
        <td className={field && !setting ? undefined : 'prose'}>{fieldTitle(of)}</td>
        <td className="prose">{extentText(of)}</td>
        <Value side="old" value={example.before} isReason={kind === 'accepted' || kind === 'skipped'} absent={absent(kind === 'rejected')} />
        <Value side="new" value={example.after} isReason={kind === 'rejected'} absent={kind === 'skipped' ? t('rehearsal.skipped') : absent(kind === 'accepted')} />
      </tr>
      {!setting && (
        <tr>
          <td colSpan={4} className="prose quiet rehearsal-example">{example.line ? t('rehearsal.example.line', { sample: example.sample, line: String(example.line) }) : t('rehearsal.example', { sample: example.sample })}</td>
        </tr>
      )}
    </tbody>
  )
}

/** A value is shown as JSON, so that "1" differs from 1. A rejection's reason is a sentence. */
function Value({ side, value, isReason, absent }: { side: 'old' | 'new'; value: unknown; isReason: boolean; absent: string }): ReactNode {
  if (value === undefined) return <td className="prose quiet">{absent}</td>
  if (isReason && typeof value === 'string') return <td className="prose">{shown(value)}</td>
  return <td data-side={side}>{writeJSON(value)}</td>
}

function subjectOf({ source, reason, detail, count }: Omission): string {
  const names = reason === 'setting' && detail ? labelOfID(detail) : [source, detail].filter(Boolean).join(' → ')
  const messages = count > 0 ? t('rehearsal.messages', { n: count }) : ''
  return names && messages ? `${names} (${messages})` : names || messages
}

/** All of them have the same reason. */
function Omissions({ cluster, of, remedies }: Omit<Props, 'of'> & { of: [Omission, ...Omission[]] }): ReactNode {
  const [{ reason, text }] = of
  const translated = optionalText(`rehearsal.reason.${reason}`)
  const subjects = listed([...new Set(of.map(subjectOf))].filter(Boolean))
  const channels = [...new Set(of.flatMap((one) => one.source ?? []))]
  const offers = reason === 'samples_off' && remedies !== undefined && channels.length > 0
  return (
    <div className="rehearsal-omission" data-reason={reason}>
      <div><strong>{t('rehearsal.verdict.not_rehearsed')}{subjects && ': '}</strong>{subjects}</div>
      <div>{translated ?? text}</div>
      {offers && <SamplesOffer cluster={cluster} channels={channels} onEnabled={remedies.onEnabled} />}
      {reason === 'reads_off' && remedies && <div><Button onClick={remedies.allowReads}>{t('rehearsal.withReads')}</Button></div>}
      {translated && !offers && reason !== 'reads_off' && <Original text={[...new Set(of.map((one) => one.text))].join(' ')} />}
    </div>
  )
}
