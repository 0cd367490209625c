// Translates why an integration has rejected a record or an input, or a queue's receiver a message.
import type { Rejection } from '../../api/types'
import { t } from '../../text'
import { causeText } from '../ui/Cause'
import { withLabels } from './labels'

/** The record's position and reason. A whole input or the message of a queue has no position, and gives the text of its cause. */
export function rejectionText({ file, line, reason: original, cause }: Rejection): string | undefined {
  if (line === undefined) return causeText(cause)
  const reason = causeText(cause) ?? withLabels(original)
  return file === undefined ? t('messages.rejectedRecord', { line: String(line), reason }) : t('messages.rejectedLine', { file, line: String(line), reason })
}
