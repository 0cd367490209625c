// The error of a service call, which some records store only as text.
import { Code, Text } from '../../api/types'

const prefixes = new RegExp(`^(?:${Code.Internal}: )?(?:${Text.ServiceFailed}: )+(?:Error: )?(?=.)`)

/** The error of a message or the reason of a run, without the prefixes that every exception has. */
export const errorText = (error = ''): string => error.replace(prefixes, '')
