// Removes the prefixes of uncaught errors, which stored records have only as text.
import { Code, type Message, Text } from '../../api/types'
import { causeText } from '../ui/Cause'

const prefixes = new RegExp(`^(?:${Code.Internal}: )?(?:${Text.ServiceFailed}: )+(?:Error: )?(?=.)`)
const logged = new RegExp(`^${Code.Internal}: ${Text.ServiceFailed} \\((.*)\\)$`, 's')

/** The error of a message or the reason of a run, without the prefixes that every exception has. */
export const errorText = (error = ''): string => error.replace(prefixes, '')

/** The cause in the error field of a log line. */
export const loggedCause = (error: string): string => error.replace(logged, '$1')

/** Why a message failed, in one line. It is translated if a connection has caused it. */
export function failureText({ diagnosis, error }: Pick<Message, 'diagnosis' | 'error'>): string {
  const translated = causeText(diagnosis)
  return translated === undefined ? errorText(error) : [diagnosis?.params?.connection, translated].filter(Boolean).join(': ')
}
