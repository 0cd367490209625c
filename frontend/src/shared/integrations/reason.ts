// Translates the error of a rejected record's message, which has neither a cause nor a position of its own.
import { type Cause, CauseCode } from '../../api/types'
import { t } from '../../text'
import { causeText } from '../ui/Cause'
import { phraseText } from '../ui/phrases'
import { withLabels } from './labels'

const field = /^(?<field>[^"]+?): /.source
const value = field + /(?<value>"(?:\\.|[^"\\])*"|…) /.source

/** The patterns with which a node gives a listed record its cause. A test compares them with the Go source. */
export const reasonPatterns: readonly (readonly [code: string, start: string, rest: RegExp])[] = [
  [CauseCode.ValueRequired, field, /a value is required$/],
  [CauseCode.NotNumber, value, /is not a number/],
  [CauseCode.NotInteger, value, /is not an integer/],
  [CauseCode.NotDate, value, /is not .+ in the format (?<format>.+)$/],
  [CauseCode.NotBoolean, value, /is not true or false/],
  [CauseCode.NotListed, value, /is not one of (?<values>.+)$/],
  [CauseCode.TooLong, value, /is longer than (?<limit>\d+) characters/],
  [CauseCode.TooPrecise, value, /has more than (?<limit>\d+) decimal places$/],
  [CauseCode.OutOfRange, value, /is (?:less|greater) than the target's \w+ of (?<limit>\S+)$/],
  [CauseCode.LookupEmpty, '', /^the lookup "(?<field>[^"]+)"(?: in \S+)? has no match for (?<value>.+)$/],
  [CauseCode.FieldCount, '', /^has (?<count>\d+) fields instead of (?<expected>\d+)/],
  ['formula', value, /would run as a formula/],
  ['group_differs', field, /the records of the group differ/],
  ['key_collides', '', /^the key (?<value>.+) differs from that of an earlier record/],
  ['key_empty', '', /^the key for detecting changes is empty/],
  ['memory_full', '', /^the integration remembers the maximum number of keys/],
  ['truncated', '', /^the file may be truncated/],
  ['totals_row', '', /^the row is the total of the rows above it/],
  ['hl7_rejected', '', /^[^":]+: the receiver rejected the message with (?<code>\w+): (?<text>.+)$/],
  ['hl7_unacknowledged', '', /^[^":]+: the receiver did not acknowledge the message/],
  [CauseCode.MailUnconfirmed, '', /^[^":]+: the server did not confirm the mail/],
  [CauseCode.RecipientRejected, '', /^[^":]+: the server rejected the addressee (?<recipients>.+?) \(\d{3} /],
  [CauseCode.DuplicateKey, '', /^[^"]*(?:UNIQUE constraint failed|duplicate key|Duplicate entry|ORA-00001)/],
  [CauseCode.ReferenceMissing, '', /^[^"]*(?:FOREIGN KEY constraint|foreign key constraint fails|ORA-02291)|" violates foreign key constraint "/],
]

export function causeOf(reason: string): Cause | undefined {
  for (const [code, start, rest] of reasonPatterns) {
    const found = new RegExp(start + rest.source).exec(reason)
    if (found) return { code, params: { ...found.groups } }
  }
  return undefined
}

/** The reason that the receiver of a queue has given, if it is of a known form. */
export const receiverText = (error: string): string | undefined => causeText(causeOf(error.replace(/^receiver_rejected: /, '')))

/** Translates an HL7 receiver's rejection, and no other error. */
export function hl7RejectionText(error: string): string | undefined {
  const cause = causeOf(error)
  return cause?.code === 'hl7_rejected' ? causeText(cause) : undefined
}

const position = /^(?:record|(.+?), line) (\d+), [^:]*: (.*)$/s

/** The record's position and reason, without the stage. Returns undefined for an error of another form. */
export function rejectionText(error: string): string | undefined {
  const [, file, line, original] = position.exec(error) ?? []
  if (line === undefined || original === undefined) return undefined
  const reason = causeText(causeOf(original)) ?? phraseText(original) ?? withLabels(original)
  return file === undefined ? t('messages.rejectedRecord', { line, reason }) : t('messages.rejectedLine', { file, line, reason })
}
