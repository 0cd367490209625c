// Explains why a call failed.
import { Code, type Message, Text } from '../../api/types'
import { type Key, optionalText, t } from '../../text'
import { rejectionText } from '../integrations/reason'
import { partnerText } from '../ui/Cause'
import { errorText } from '../ui/callError'

export { errorText }

const logged = new RegExp(`^${Code.Internal}: ${Text.ServiceFailed} \\((.*)\\)$`, 's')

/** The explanation of a log line's error field. It is empty if there is only the raw error. */
export function loggedCause(error: string): string {
  const thrown = logged.exec(error)?.[1]
  if (thrown !== undefined) return failureText({ error: thrown })
  const [code, ...rest] = error.split(': ')
  return failureSummary({ code, error: rest.join(': ') }) ?? ''
}

/** The catalog for the word that ends the error of a run's entry: why it is parked, or how it has ended. */
const runCatalogs: Readonly<Record<string, { label: string; text: Key }>> = {
  'workflow.parked': { label: 'workflows.reason', text: 'messages.runParked' },
  'workflow.failed': { label: 'workflows.state', text: 'messages.runEnded' },
}

/** Translates the error of an entry that reports a workflow run; undefined for other messages. */
function runText({ code = '', error = '' }: Pick<Message, 'code' | 'error'>): string | undefined {
  const catalog = runCatalogs[code]
  const label = catalog && optionalText(`${catalog.label}.${error.split(' ').at(-1) ?? ''}`)
  return catalog && label && t(catalog.text, { label })
}

/** What is known about a failure. An attempt, a resend's result and a finding have no code. */
export type Failing = { [Field in 'code' | 'diagnosis' | 'error' | 'keys' | 'rejection']?: Message[Field] | undefined }

/** Why a call failed, in the user's language. It is undefined for a text that a service's author wrote. */
export function failureSummary({ code = '', diagnosis, error = '', rejection, keys }: Failing): string | undefined {
  const isUnexplained = errorText(error) === Text.ServiceFailed
  const general = isUnexplained ? t('cause.exception') : optionalText(`failures.code.${code}`)
  return partnerText(diagnosis) ?? runText({ code, error }) ?? (rejection && rejectionText(rejection, keys)) ?? general
}

/** Why a message failed, in one line. */
export const failureText = (of: Failing): string => failureSummary(of) ?? errorText(of.error)

/** The code and the server's text, for Details. It omits a text that is shown as it is. */
export function failureDetails(of: Failing): string {
  const code = of.code === Code.Internal ? undefined : of.code
  return [code, failureSummary(of) && of.error].filter(Boolean).join(': ')
}
