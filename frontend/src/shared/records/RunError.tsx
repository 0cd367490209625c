import type { ReactNode } from 'react'
import { withLabels } from '../integrations/labels'
import { rejectionText } from '../integrations/reason'
import type { Failing } from '../messages/cause'
import { errorText } from '../ui/callError'
import { causeText, partnerText, Summarized } from '../ui/Cause'

/** Why an integration's run failed. If that is translated, the server's text is under Details. */
export function RunError({ error, rejection, diagnosis, keys }: Failing): ReactNode {
  const text = errorText(error)
  const translated = rejection && causeText(rejection.cause) ? rejectionText(rejection, keys) : partnerText(diagnosis)
  return translated === undefined ? withLabels(text) : <Summarized summary={translated} text={text} />
}
