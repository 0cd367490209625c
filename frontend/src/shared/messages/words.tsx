// Outcomes of messages, and what is done for them: told by a sign and a word, not by colour alone.
import type { Message } from '../../api/types'
import { type Key, t } from '../../text'
import { runLabel } from '../ui/recorded'
import { StatusBadge, type Tone } from '../ui/Status'
import { DeliveryMark } from './DeliveryMark'
import './messages.css'

const tones: Readonly<Record<string, Tone>> = { done: 'ok', failed: 'critical', refused: 'warning', held: 'warning', skipped: 'stopped', waiting: 'waiting', processing: 'running' }
const outcomes: Readonly<Record<string, Key>> = {
  done: 'messages.done', failed: 'messages.failed', refused: 'messages.refused', slow: 'messages.slow', skipped: 'messages.skipped', waiting: 'messages.waiting',
  processing: 'messages.processing', held: 'resend.held.label',
}

/** An outcome that this page does not know yet is shown as it comes. */
export const outcomeText = (outcome: string): string => (outcomes[outcome] ? t(outcomes[outcome]) : outcome)

const recordOutcomes: Readonly<Record<string, Key>> = {
  written: 'businessKeys.records.written', skipped: 'businessKeys.records.skipped', rejected: 'businessKeys.records.rejected', unprocessed: 'businessKeys.records.unprocessed',
}

interface OutcomeProps {
  outcome: string
  status?: number | undefined
  /** The outcome of an entry that stands for records of an integration. */
  records?: string | undefined
  /** The state at a target whose queue has not delivered it, which replaces the outcome. */
  undelivered?: string | undefined
}

export const OutcomeMark = ({ outcome, status, records = '', undelivered }: OutcomeProps) => (undelivered ? <DeliveryMark state={undelivered} /> :
  <span className="outcome" data-outcome={outcome}><StatusBadge tone={tones[outcome] ?? 'unknown'} label={recordOutcomes[records] ? t(recordOutcomes[records]) : outcomeText(outcome)} />{status ? <span className="quiet"> {status}</span> : null}</span>
)

const kinds: Readonly<Record<string, Key>> = {
  message: 'trace.kind.message', queue: 'trace.kind.queue', security: 'trace.kind.security', input: 'trace.kind.input',
  service: 'trace.kind.service', outgoing: 'trace.kind.outgoing', hop: 'trace.kind.hop',
}

export const kindText = (kind: string): string => (kinds[kind] ? t(kinds[kind]) : kind)

/** Names a message by its request, file, job or workflow run, or else by its channel or service. */
export function titleOf(of: Pick<Message, 'method' | 'path' | 'channel' | 'service' | 'transport' | 'source'>): string {
  if (of.path) return [of.method, of.path].filter(Boolean).join(' ')
  if (of.transport === 'scheduler' && of.source) return t('messages.job', { name: of.source })
  if (of.transport === 'workflow' && of.source) return runLabel(of.source)
  const file = of.transport === 'file' && of.source?.split('/')[0]
  return file ? `${file} (${of.channel})` : (of.channel ?? of.service ?? of.transport)
}

export { errorText, failureDetails, failureText } from './cause'
