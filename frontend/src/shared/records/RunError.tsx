import type { ReactNode } from 'react'
import { withLabels } from '../integrations/labels'
import { errorText } from '../ui/callError'
import { Summarized } from '../ui/Cause'
import { phraseText } from '../ui/phrases'

/** Why an integration's run failed. If that is translated, the server's text is under Details. */
export function RunError({ error }: { error: string | undefined }): ReactNode {
  const text = errorText(error)
  const translated = phraseText(text)
  return translated === undefined ? withLabels(text) : <Summarized summary={translated} text={text} />
}
