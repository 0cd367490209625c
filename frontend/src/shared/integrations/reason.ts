// Translates why an integration has rejected a record or an input, or a queue's receiver a message.
import type { Cause, Rejection } from '../../api/types'
import { currentLanguage, t } from '../../text'
import german from '../../text/rejections/german.json'
import { causeText, withParams } from '../ui/Cause'
import { withLabels } from './labels'

/** The translations of the server's sentences, by code. The first screen must not import this file. */
const translations = new Map(Object.entries(german))

/** Returns undefined if the server's sentence is to be shown. In English, it is for all but the common causes. */
export function reasonText(cause: Cause | undefined): string | undefined {
  const isTranslated = cause && currentLanguage() === 'de'
  return causeText(cause) ?? (isTranslated ? withParams(translations.get(cause.code), cause) : undefined)
}

/** The record's position and reason. A whole input or the message of a queue has no position, and gives its reasonText. */
export function rejectionText({ file, line, reason: original, cause }: Rejection): string | undefined {
  if (line === undefined) return reasonText(cause)
  const reason = reasonText(cause) ?? withLabels(original)
  return file === undefined ? t('messages.rejectedRecord', { line: String(line), reason }) : t('messages.rejectedLine', { file, line: String(line), reason })
}
