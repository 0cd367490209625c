// What became of a message that the dialog sent.
import { type ReactNode, useEffect, useRef } from 'react'
import { problemOf } from '../../api/http'
import { readJSON, writeJSON } from '../../api/json'
import { sees } from '../../api/role'
import { CauseCode, type Cluster, type IntegrationRun, type SentMessage } from '../../api/types'
import { optionalText, t } from '../../text'
import { Failure } from '../health/Failure'
import { errorText } from '../messages/cause'
import { StatusMark } from '../messages/LifeCycle'
import { withLabels } from '../integrations/labels'
import { Mark } from '../records/Mark'
import { RunError } from '../records/RunError'
import { RunNotes } from '../records/RunNotes'
import { messagesAt, traceAt } from '../router/behind'
import { causeText, Original, ServerText } from '../ui/Cause'
import { Failed } from '../ui/states'
import { StatusBadge } from '../ui/Status'
import { decoded } from './message'
import type { Progress, State } from './progress'

/** Indents JSON, and returns any other text unchanged. */
export function indented(text: string): string {
  try {
    return /^[[{]/.test(text) ? writeJSON(readJSON(text), 2) : text
  } catch {
    return text
  }
}

export function Unsent({ error }: { error: unknown }): ReactNode {
  const { code, detail } = problemOf(error)
  const text = optionalText(`send.problem.${code}`)
  if (text === undefined) return <Failed error={error} />
  return <div className="box bad" role="alert"><p>{text}</p><details><summary>{t('send.details')}</summary>{detail}</details></div>
}

interface Props {
  cluster: Cluster
  channel: string
  sent: SentMessage
  progress: Progress
  /** An integration's result is its run, not its response. */
  hasRuns: boolean
}

const boxes: Partial<Record<State, string>> = { retrying: 'box warn', rejected: 'box warn', failed: 'box bad', refused: 'box bad' }

export function Result({ cluster, channel, sent, progress, hasRuns }: Props): ReactNode {
  const { status, file } = sent
  const { state, run, message } = progress
  const box = useRef<HTMLDivElement>(null)
  useEffect(() => { box.current?.scrollIntoView({ block: 'nearest' }) }, [])
  const failed = (status ?? 0) >= 400
  const title = file ? t('send.written', { name: file }) : status ? t(failed ? 'send.failed' : 'send.accepted', { status: String(status) }) : t('send.published')
  const response = sent.response && <pre tabIndex={0} aria-label={t('send.response')}>{indented(decoded(sent.response))}{sent.truncated && '…'}</pre>
  const cid = run?.cid ?? sent.cid ?? message?.cid
  const isStored = state === 'retrying' || state === 'failed'
  return (
    <div ref={box} className={boxes[state] ?? (failed && state === 'pending' ? 'box bad' : 'box')} role="status" data-state={state}>
      <strong>{title}</strong>
      {run ? <p><RunMark state={state} run={run} /> {t('try.counts', { ...run.counts })}</p> : message && state !== 'refused' && (!status || isStored || state === 'resolved') && <p><StatusMark message={message} /></p>}
      {run && <RunNotes run={run} />}
      {!run && hasRuns && !failed && state === 'pending' && <p className="quiet">{t('try.waiting')}</p>}
      {(isStored || state === 'rejected') && <p>{t(`send.state.${state}`)}</p>}
      {failed && (state === 'refused' || state === 'pending') && <p>{optionalText(`send.status.${status}`) ?? t('send.status.other')}</p>}
      {(isStored || (state === 'refused' && (!failed || (status ?? 0) >= 500))) && <div><Reason cluster={cluster} run={run} message={message} /></div>}
      {failed ? response && <details><summary>{t('send.response')}</summary>{response}</details> : !hasRuns && response}
      {sees(cluster, 'support') && (cid
        ? <p><a href={traceAt(cluster.id, cid)}>{t('send.trace')}</a></p>
        : !hasRuns && <p><a href={messagesAt(cluster.id, { channel })}>{t('send.messages')}</a></p>)}
    </div>
  )
}

function RunMark({ state, run }: { state: State; run: IntegrationRun }) {
  if (state === 'retrying') return <StatusBadge tone="waiting" label={t('messages.retrying')} />
  if (state === 'rejected') return <StatusBadge tone="warning" />
  // A failed attempt is not final until its message shows that no other follows.
  return <Mark state={state === 'pending' && run.state === 'failed' ? 'interrupted' : run.state} />
}

function Reason({ cluster, run, message }: Omit<Progress, 'state'> & { cluster: Cluster }) {
  const text = withLabels(errorText(run?.error ?? message?.error))
  const diagnosis = message?.diagnosis ?? run?.diagnosis
  if (causeText(diagnosis) !== undefined && diagnosis?.code !== CauseCode.Exception) return <Failure cluster={cluster} cause={diagnosis} text={text} />
  const rejection = run?.rejection ?? message?.rejection
  if (rejection && causeText(rejection.cause)) return <RunError error={run?.error ?? message?.error} rejection={rejection} keys={run?.keys} />
  return message?.code === 'outgoing_down' ? <>{t('send.connectionDown')}<Original text={text} /></> : <ServerText text={text} />
}
