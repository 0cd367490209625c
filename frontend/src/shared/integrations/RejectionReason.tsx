import type { ReactNode } from 'react'
import type { Cause } from '../../api/types'
import { partnerText, ServerText, Summarized } from '../ui/Cause'
import { withLabels } from './labels'

/** Why a record was rejected. If that is translated, the server's text is under Details. */
export function RejectionReason({ cause, reason }: { cause: Cause | undefined; reason: string }): ReactNode {
  const translated = partnerText(cause)
  const text = withLabels(reason)
  return translated === undefined ? <ServerText text={text} /> : <Summarized summary={translated} text={text} />
}
