// Corrects a rejected record in a form of its fields, and resends it alone.
import { NativeSelect, Textarea, TextInput } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useMemo, useState } from 'react'
import { readJSON, writeJSON } from '../../api/json'
import { getAt, isObject } from '../../api/pointer'
import type { Cluster, IntegrationRejectedRecord } from '../../api/types'
import { HeldBack } from '../messages/Held'
import { resend } from '../messages/queries'
import { newKey } from '../messages/sendAll'
import { noticesOf, WarningsOf } from '../ui/Cause'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { notify } from '../ui/notice'
import { most, Rest } from '../ui/Rest'
import { Failed, Shown } from '../ui/states'
import { t } from '../../text'
import { faultyField } from './faulty'
import { RejectionReason } from '../integrations/RejectionReason'
import { ResendDuringPause } from '../integrations/Paused'
import { corrected, fieldsOf, isAmbiguous, type RecordField, unparsed } from './recordFields'
import { RunError } from './RunError'
import './records.css'

type Edits = Record<string, string>

/** The source reports column names, not paths. */
const missingPaths = ({ stage, missing = [] }: IntegrationRejectedRecord): string[] => (stage === 'source' ? missing.map((name) => name.replace(/[\\.[]/g, '\\$&')) : missing)

const withChoices = (record: unknown, choices: Edits): unknown => (isObject(record) && Object.values(choices).some(Boolean) ? { ...record, $targets: choices } : record)

async function load(cluster: Cluster, of: IntegrationRejectedRecord, signal: AbortSignal) {
  const [message] = (await resend(cluster, { ids: [of.id], dry_run: true, edit: true }, signal)).items
  const record = message?.editable?.text === undefined ? undefined : readJSON(message.editable.text)
  return { record, wasResent: (message?.message?.attempt ?? 1) > 1, service: message?.service, notices: noticesOf(message), error: message?.error }
}

export function CorrectRecord({ cluster, of, onClose }: { cluster: Cluster; of: IntegrationRejectedRecord; onClose: () => void }): ReactNode {
  const queries = useQueryClient()
  const original = useQuery({ queryKey: ['correct-record', cluster.id, of.id], gcTime: 0, staleTime: Infinity, retry: false, queryFn: ({ signal }) => load(cluster, of, signal) })
  const { record, notices, wasResent } = original.data ?? {}
  // A resend can report further missing fields. Earlier ones stay, because they may have been filled in.
  const [earlier, setEarlier] = useState<string[]>([])
  const missing = useMemo(() => [...new Set([...earlier, ...missingPaths(of)])], [earlier, of])
  const fields = useMemo(() => fieldsOf(record, missing), [record, missing])
  const [edits, setEdits] = useState<Edits>({})
  const [rejected, setRejected] = useState<Edits>({}) // the edits of the last attempt
  const [choices, setChoices] = useState<Edits>({})
  const [key, setKey] = useState(newKey) // retained after a lost response, so that repeating the request is safe
  const send = useMutation({
    mutationFn: async (overwrites: boolean) => (await resend(cluster, { ids: [of.id], key, overwrite_newer: overwrites, input: writeJSON(withChoices(corrected(record, fields, edits), choices)) })).items[0],
    onSuccess: (result) => {
      setKey(newKey())
      setEarlier(missing)
      setRejected(edits)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      const asks = result?.rejection?.cause?.code === 'approval_required'
      if (result?.outcome !== 'done' && !asks) return
      notify(t(asks ? 'approval.corrected' : 'integrations.done.correct'))
      onClose()
    },
  })
  // After a failed resend, the record has the previous cause until it is read again.
  const current = !send.data || send.data.error?.includes(of.reason) === true
  const reason = current ? <RejectionReason cause={of.cause} reason={of.reason} /> : <RunError error={send.data?.error} rejection={send.data?.rejection} diagnosis={send.data?.diagnosis} />
  // The cluster stores the original values with the reason of the last attempt, which may have had other values.
  const isEarlier = wasResent === true && !send.data && !of.question
  const blamed = current && !isEarlier ? faultyField(fields, rejected, of.cause) : undefined
  const faulty = blamed && (edits[blamed.id] ?? blamed.text) === (rejected[blamed.id] ?? blamed.text) ? blamed : undefined
  const row = getAt(record, [unparsed])
  return (
    <Confirm
      calm size="xl" title={t('integrations.correct.title', { n: of.line })} action={t('resend.go')} busy={send.isPending} ready={record !== undefined && !fields.some((field) => isAmbiguous(field, edits[field.id]))}
      aside={<CopyCommand cluster={cluster} words={['messages', 'correct', of.id]} />} onConfirm={() => send.mutate(false)} onClose={onClose}
    >
      {send.data && <HeldBack items={[send.data]} onSend={() => send.mutate(true)} />}
      {send.data && !send.data.held && <div className="box bad" role="alert"><strong>{t('integrations.correct.failed')}</strong> {reason}</div>}
      {!send.data && <div className="box warn">{isEarlier && <strong>{t('integrations.correct.earlier')} </strong>}{reason}</div>}
      {isEarlier && <p>{t('integrations.correct.original')}</p>}
      <WarningsOf of={{ notices }} className="box warn" />
      <ResendDuringPause cluster={cluster} of={original.data && [original.data]} />
      <p>{t('integrations.correct.help')}</p>
      {typeof row === 'string' && <p>{t('integrations.correct.unparsed')} <code>{row}</code></p>}
      <Shown of={original}>
        {({ error }) => (record === undefined ? <div className="box warn" role="alert"><strong>{t('correct.impossible')}</strong> {error}</div> : <Fields fields={fields} faulty={faulty} edits={edits} onChange={setEdits} />)}
      </Shown>
      <Choices targets={of.delivered ?? []} choices={choices} onChange={setChoices} />
      {send.error && <Failed error={send.error} />}
    </Confirm>
  )
}

/** Asks what happens to the targets that already have the record. */
function Choices({ targets, choices, onChange }: { targets: readonly string[]; choices: Edits; onChange: (choices: Edits) => void }) {
  const data = [{ value: '', label: t('integrations.correct.target.ask') }, { value: 'skip', label: t('integrations.correct.target.skip') }, { value: 'send', label: t('integrations.correct.target.send') }]
  return targets.map((name) => (
    <NativeSelect
      key={name} mt="sm" label={t('integrations.correct.target', { name })} data={data} value={choices[name] ?? ''}
      onChange={(event) => onChange({ ...choices, [name]: event.currentTarget.value })}
    />
  ))
}

function Fields({ fields, faulty, edits, onChange }: { fields: RecordField[]; faulty: RecordField | undefined; edits: Edits; onChange: (edits: Edits) => void }) {
  const [search, setSearch] = useState('')
  const found = fields.filter(({ label, text }) => `${label} ${text}`.toLowerCase().includes(search.toLowerCase()))
  const input = (field: RecordField) => {
    const { id, label, text, absent } = field
    const edit = (edits[id] ?? text).trim()
    const props = {
      label, description: absent && t('integrations.correct.absent'), value: edits[id] ?? text, spellCheck: false,
      error: isAmbiguous(field, edits[id]) ? t('integrations.correct.ambiguous', { whole: edit.replace('.', ''), fraction: `${edit}0` }) : field === faulty,
      onChange: (event: { currentTarget: { value: string } }) => onChange({ ...edits, [id]: event.currentTarget.value }),
    }
    return /[\r\n]/.test(text) ? <Textarea key={id} {...props} /> : <TextInput key={id} {...props} />
  }
  return (
    <>
      {fields.length > 20 && (
        <TextInput
          type="search" mb="sm" label={t('integrations.correct.search')} value={search} onChange={(event) => setSearch(event.currentTarget.value)}
          onKeyDown={(event) => { if (event.key === 'Enter') event.preventDefault() }}
        />
      )}
      <div className="integration-fields">{found.slice(0, most).map(input)}</div>
      <Rest all={found.length} />
    </>
  )
}
