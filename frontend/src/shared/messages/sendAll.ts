// Sends messages again until each has had its turn, request by request. All goes
// under the key of the order, so that none is sent twice.
import type { Resend, Resent, ResentMessages } from '../../api/types'

export interface Sent {
  items: Resent[]
  running: boolean
  /** It ended before all messages were sent. */
  stopped?: boolean
  error?: unknown
}

export { newKey } from '../../api/action'

/** The limit of one request. */
const maxIDs = 1000

type Send = (body: Resend) => Promise<ResentMessages>

export async function sendAll(send: Send, of: Resend, tell: (sent: Sent) => void, stopped: () => boolean): Promise<Sent> {
  const items = new Map<string, Resent>()
  const now = (more: Omit<Sent, 'items'>): Sent => {
    const sent = { items: [...items.values()], ...more }
    tell(sent)
    return sent
  }
  now({ running: true })
  try {
    let body: Resend | undefined = of.ids ? { ...of, ids: of.ids.slice(0, maxIDs) } : of
    const rest = of.ids?.slice(maxIDs) ?? []
    while (body && !stopped()) {
      const answer: ResentMessages = await send(body)
      for (const one of answer.items) items.set(one.id, one)
      const waits = answer.items.some((one) => one.outcome === 'waiting')
      body = waits ? body : answer.next && of.query ? { ...of, query: { ...of.query, after: answer.next } } : undefined
      if (!body && rest.length > 0) body = { ...of, ids: rest.splice(0, maxIDs) }
      if (body) now({ running: true })
    }
    return now({ running: false, ...(body && { stopped: true }) })
  } catch (error) {
    return now({ running: false, error })
  }
}

/** How many there are, and how many of each outcome. One that was held back has none, but one that a dry run expects to be held back still waits. */
export function countsOf(items: readonly Resent[]) {
  const counted = items.filter((one) => !one.held || one.outcome === 'waiting')
  const of = (outcome: string) => counted.filter((one) => one.outcome === outcome).length
  return { all: items.length, done: of('done'), failed: of('failed'), refused: of('refused'), skipped: of('skipped'), waiting: of('waiting') }
}
