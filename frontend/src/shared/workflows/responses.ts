// The labels and look of an approval's buttons, so that its responses cannot be mistaken for each other.
import { t } from '../../text'

interface Look {
  variant: 'filled' | 'outline' | 'default'
  color?: 'red'
}

const refusals = new Set(['abgelehnt', 'ablehnen', 'cancel', 'canceled', 'cancelled', 'decline', 'declined', 'denied', 'deny', 'nein', 'no', 'refuse', 'refused', 'reject', 'rejected'])

const isRefusal = (signal: string): boolean => refusals.has(signal.toLowerCase())

/** A common word for a refusal is red, and the first other signal is the primary button. */
export function lookOf(signal: string, all: readonly string[]): Look {
  if (isRefusal(signal)) return { variant: 'outline', color: 'red' }
  return { variant: signal === all.find((one) => !isRefusal(one)) ? 'filled' : 'default' }
}

const decisions = [
  ['workflows.decision.approve', ['approve', 'approved', 'freigeben', 'freigegeben', 'genehmigen', 'genehmigt']],
  ['workflows.decision.reject', ['abgelehnt', 'ablehnen', 'decline', 'declined', 'denied', 'deny', 'reject', 'rejected']],
] as const

const keyOf = (name: string) => decisions.find(([, names]) => names.some((one) => one === name.toLowerCase()))?.[0]

/** Whether the signals are exactly one that approves and one that rejects. */
export const isApproval = (signals: readonly string[]): boolean => signals.length === 2 && decisions.every(([key]) => signals.some((one) => keyOf(one) === key))

/** Approve or Reject for a common signal name. Returns undefined for other names, and if two of `all` would have the same label. */
export function decisionOf(signal: string, all: readonly string[] = []): string | undefined {
  const key = keyOf(signal)
  return key && !all.some((other) => other !== signal && keyOf(other) === key) ? t(key) : undefined
}
