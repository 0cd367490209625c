import type { ReactNode } from 'react'
import type { Rejection } from '../../api/types'
import { withLabels } from '../integrations/labels'
import { rejectionText } from '../integrations/reason'
import { errorText } from '../ui/callError'
import { causeText, Summarized } from '../ui/Cause'
import { phraseText } from '../ui/phrases'

/** Why an integration's run failed. If that is translated, the server's text is under Details. */
export function RunError({ error, rejection }: { error: string | undefined; rejection?: Rejection | undefined }): ReactNode {
  const text = errorText(error)
  const translated = rejection && causeText(rejection.cause) ? rejectionText(rejection) : phraseText(text)
  return translated === undefined ? withLabels(text) : <Summarized summary={translated} text={text} />
}
