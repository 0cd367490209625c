// Edits the input of a failed message and resends it. Reading the input is recorded in the audit log.
import { Textarea } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useMemo, useState } from 'react'
import type { Cluster, Resend } from '../../api/types'
import { Explained, Summarized, type Warned, WarningsOf } from '../ui/Cause'
import { failureText } from './cause'
import { Delivered } from './Delivered'
import { HeldBack } from './Held'
import { resend } from './queries'
import { ResentItems } from './ResendProgress'
import { newKey } from './sendAll'
import { ResendDuringPause } from '../integrations/Paused'
import { traceAt } from '../router/behind'
import { go } from '../router/router'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { notify } from '../ui/notice'
import { Failed, Shown } from '../ui/states'
import { number, t } from '../../text'
import { fromEditor, maxCorrection, toEditor } from './correction'
import { hl7TextOf } from './hl7text'

/** After a success it opens the new trace, unless `stay` is set. */
export function CorrectDialog({ cluster, id, stay = false, notes = [], onClose }: { cluster: Cluster; id: string; stay?: boolean; notes?: string[]; onClose: () => void }) {
  const queries = useQueryClient()
  const plan = useQuery({
    queryKey: ['correct', cluster.id, id], gcTime: 0, staleTime: Infinity, retry: false,
    queryFn: async ({ signal }) => (await resend(cluster, { ids: [id], dry_run: true, edit: true }, signal)).items,
  })
  const [draft, setDraft] = useState<string>()
  const [key, setKey] = useState(newKey) // retained after a lost response, so that repeating the request is safe
  const send = useMutation({
    mutationFn: async (correction: Pick<Resend, 'input' | 'overwrite_newer'>) => (await resend(cluster, { ids: [id], key, ...correction })).items,
    onSuccess: ([result]) => {
      setKey(newKey())
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      if (result?.outcome !== 'done' || !result.cid) return
      onClose()
      if (stay) notify(t('correct.done'))
      else go(traceAt(cluster.id, result.cid))
    },
  })
  const original = plan.data?.[0]?.editable
  const failed = plan.data?.[0]?.message
  const hl7 = useMemo(() => original && hl7TextOf(original), [original])
  const unedited = hl7?.text ?? (original ? toEditor(original) : '')
  const edited = original && draft !== undefined && draft !== unedited ? hl7?.parse(draft) ?? { input: fromEditor(draft, original), line: undefined } : undefined
  const input = edited?.input
  const tooLarge = new TextEncoder().encode(input).length > maxCorrection
  const error = edited?.line === undefined ? tooLarge && t('correct.tooLarge', { n: number(maxCorrection) }) : t('correct.hl7.invalid', { n: edited.line })
  return (
    <Confirm
      title={t('correct.title')} action={t('correct.go')} calm size="xl" busy={send.isPending} ready={input !== undefined && !tooLarge}
      onConfirm={() => send.mutate({ input: input ?? '' })} onClose={onClose}
      aside={original && <CopyCommand cluster={cluster} words={['messages', 'correct', id]} />}
    >
      {failed?.code === 'receiver_rejected' && !send.data && <div className="box warn"><Summarized summary={failureText(failed)} text={failed.error} /></div>}
      {notes.map((note) => <p key={note} className="warn-text">{note}</p>)}
      <ResendDuringPause cluster={cluster} of={plan.data} />
      {plan.data?.[0] && <Delivered of={plan.data[0]} />}
      <Shown of={plan}>
        {([message]) => message?.editable
          ? <Editor format={hl7 ? t('correct.hl7') : message.editable.type} warned={message.delivered ? undefined : message} text={draft ?? unedited} error={error} onChange={setDraft} />
          : <div className="box warn" role="alert"><strong>{t('correct.impossible')}</strong> <Explained cause={message?.diagnosis} text={message?.error} /></div>}
      </Shown>
      {send.error && <Failed error={send.error} />}
      <HeldBack items={send.data} onSend={() => send.mutate({ ...send.variables, overwrite_newer: true })} />
      {send.data && !send.data[0]?.held && <div role="alert"><p><strong>{t('correct.failed')}</strong></p><ResentItems cluster={cluster} items={send.data} /></div>}
    </Confirm>
  )
}

interface EditorProps {
  format: string | undefined
  warned: Warned | undefined
  text: string
  error: string | false
  onChange: (draft: string) => void
}

function Editor({ format, warned, text, error, onChange }: EditorProps) {
  return (
    <>
      <p>{t('correct.help')}</p>
      <WarningsOf of={warned} className="warn-text" />
      <Textarea
        label={t('correct.input')} description={format} autosize minRows={10} maxRows={18} mb="sm" spellCheck={false} classNames={{ input: 'mono' }}
        value={text} error={error} onChange={(event) => onChange(event.currentTarget.value)}
      />
    </>
  )
}
