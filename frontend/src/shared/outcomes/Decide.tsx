// Records whether one operation happened, and shows what became of its messages.
import { Button, Checkbox } from '@mantine/core'
import { useState } from 'react'
import { problemOf } from '../../api/http'
import { readJSON } from '../../api/json'
import type { Cluster, OnceDecided, OnceRecord } from '../../api/types'
import { ResentItems } from '../messages/ResendProgress'
import { causeText } from '../ui/Cause'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { Dialog } from '../ui/Dialog'
import { noResult, ResultField } from '../ui/ResultField'
import { Failed } from '../ui/states'
import { t, time } from '../../text'
import { businessKeys, decisionHelp, decisionLabel, operation } from './labels'
import { useDecide, type Verb } from './queries'
import { Withheld } from './Withheld'

const httpResult = '{"status":200,"headers":{},"json":…}'

function parsed(text: string): unknown {
  try {
    return readJSON(text)
  } catch {
    return undefined
  }
}

export function Decide({ cluster, record, verb, onClose }: { cluster: Cluster; record: OnceRecord; verb: Verb; onClose: () => void }) {
  // A stored result is replaced, or could not be stored, so the user has to supply one.
  const required = record.state === 'done' || record.warning !== undefined
  const [text, setText] = useState(required ? '' : noResult)
  const [resend, setResend] = useState(true)
  const decide = useDecide(cluster.id, verb)
  if (decide.data) return <Decided cluster={cluster} record={record} decided={decide.data} onClose={onClose} />
  const { key, version } = record
  const needsResult = verb === 'settle' && !['write', 'mail', 'hl7', 'commit'].includes(record.kind)
  const completed = record.state === 'done'
  const force = completed || (needsResult && record.warning !== undefined)
  const result = needsResult ? parsed(text) : undefined
  const conflict = decide.isError && problemOf(decide.error).status === 409
  return (
    <Confirm
      cluster={cluster} title={decisionLabel(record, verb)} action={t('outcomes.record')} calm={!force} busy={decide.isPending} ready={!conflict && (!needsResult || result !== undefined)}
      onConfirm={() => decide.mutate({ key, version, force, result, no_resend: !resend })} onClose={onClose}
      aside={<CopyCommand cluster={cluster} words={['once', verb, key, '--version', version, ...(needsResult ? ['--result', text] : []), force && '--force', !resend && '--no-resend']} />}
    >
      <Operation record={record} />
      {record.warning && <p className="warn-text">{causeText(record.cause) ?? record.warning}</p>}
      <p>{decisionHelp(record, verb)}</p>
      {needsResult && <ResultField required={required} help={`${t('outcomes.result.help')} ${httpResult}`} value={text} invalid={text !== '' && result === undefined} onChange={setText} />}
      <Checkbox mb="sm" label={t('outcomes.resend')} checked={resend} onChange={(event) => setResend(event.currentTarget.checked)} />
      {decide.error && <Failed error={decide.error} />}
      {conflict && <p>{t('outcomes.conflict')}</p>}
    </Confirm>
  )
}

function Operation({ record }: { record: OnceRecord }) {
  return (
    <>
      <p><code className="operation">{operation(record)}</code></p>
      <Withheld record={record} />
      {record.connection && <p>{t('outcomes.column.connection')}: {record.connection}</p>}
      {record.keys && <p>{t('outcomes.column.keys')}: {businessKeys(record)}</p>}
      <p>{t('outcomes.column.started')}: {time(record.at)}</p>
    </>
  )
}

export function Decided({ cluster, record, decided: { resent, warning, notices }, onClose }: { cluster: Cluster; record: OnceRecord; decided: OnceDecided; onClose: () => void }) {
  const warnings = notices?.map(({ cause, text }) => causeText(cause) ?? text) ?? warning?.split('\n') ?? []
  const sent = resent.filter(({ outcome }) => outcome !== 'skipped' && outcome !== 'waiting')
  return (
    <Dialog title={t('outcomes.recorded')} size="xl" onClose={onClose}>
      <Operation record={record} />
      <p role="status">{t('outcomes.resent', { n: sent.length })}</p>
      {warnings.map((line) => <p key={line} className="warn-text" role="alert">{line}</p>)}
      <ResentItems cluster={cluster} items={resent} />
      <div className="row end"><Button onClick={onClose}>{t('action.close')}</Button></div>
    </Dialog>
  )
}
