// Puts the counts of a rehearsal into words.
import type { Rehearsal, Summary } from '../../api/types'
import { optionalText, t } from '../../text'
import type { Tone } from '../ui/Status'

/** Copies only the fields without content, which may be stored. */
export function summaryOnly({ id, state, verdict, started_by, started, revision, digest, without_reads, incomplete, total, equal, different, rejected, not_rehearsed, up_to_first_write }: Rehearsal): Summary {
  return {
    id, state, started_by, started, revision, total, equal, different, rejected, not_rehearsed, up_to_first_write,
    ...(verdict && { verdict }), ...(digest && { digest }), ...(without_reads && { without_reads }), ...(incomplete && { incomplete }),
  }
}

export const hasDifferences = ({ different, rejected, verdict }: Summary): boolean => verdict === 'different' || different + rejected > 0

/** Whether there are messages, but they do not show the whole effect of the change. */
export const isPartial = (summary: Summary): boolean =>
  summary.state === 'finished' && !summary.incomplete && summary.total > 0 && summary.verdict !== 'equal' && !hasDifferences(summary)

/** Only a complete rehearsal without differences has the tone of a pass. */
export function verdictOf(summary: Summary): { tone: Tone; label: string } {
  const { state, incomplete, verdict = '' } = summary
  if (state === 'running') return { tone: 'running', label: t('rehearsal.running') }
  if (hasDifferences(summary)) return { tone: 'critical', label: t('rehearsal.verdict.different') }
  if (state !== 'finished') return { tone: 'warning', label: t('rehearsal.canceled') }
  if (incomplete) return { tone: 'warning', label: t('rehearsal.incomplete') }
  return { tone: verdict === 'equal' ? 'ok' : 'warning', label: optionalText(`rehearsal.verdict.${verdict}`) ?? t('rehearsal.verdict.not_rehearsed') }
}

const countNames = ['equal', 'different', 'rejected', 'not_rehearsed'] as const

export const countDone = (summary: Summary): number => countNames.reduce((sum, name) => sum + summary[name], 0)

/** For example "200 messages: 188 equal, 9 different, 3 now rejected". */
export function countsText(summary: Summary): string {
  const { total, state } = summary
  const done = countDone(summary)
  if (state === 'running') return total > 0 ? t('rehearsal.progress', { done, n: total }) : t('rehearsal.preparing')
  if (done === 0) return t('rehearsal.none')
  const counts = countNames.filter((name) => summary[name] > 0).map((name) => t(`rehearsal.count.${name}`, { n: summary[name] }))
  return t('rehearsal.counts', { n: total, counts: counts.join(', ') })
}
