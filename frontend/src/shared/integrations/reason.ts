// Translates why an integration has rejected a record or an input, or a queue's receiver a message.
import type { BusinessKey, Rejection } from '../../api/types'
import { t } from '../../text'
import { partnerText } from '../ui/Cause'
import { withLabels } from './labels'

/**
 * The record's position and reason. A whole input or the message of a queue has no position, and gives the text of its cause.
 * `keys` are the business keys of the record or of its whole message.
 */
export function rejectionText({ file, line, reason: original, cause }: Rejection, keys: readonly BusinessKey[] = []): string | undefined {
  const translated = partnerText(cause)
  if (line === undefined) return translated && withKeys(translated, keys)
  const reason = withKeys(translated ?? withLabels(original), keys)
  return file === undefined ? t('messages.rejectedRecord', { line: String(line), reason }) : t('messages.rejectedLine', { file, line: String(line), reason })
}

/** Several values of one key belong to several records, so they do not identify the rejected one. */
function withKeys(reason: string, keys: readonly BusinessKey[]): string {
  const own = keys.filter(({ name }): boolean => keys.filter((other): boolean => other.name === name).length === 1)
  return own.length === 0 ? reason : `${reason} (${own.map(({ name, value }): string => `${name} ${value}`).join(', ')})`
}
