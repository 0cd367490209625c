// The look of an approval's buttons, so that its responses cannot be mistaken for each other.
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
