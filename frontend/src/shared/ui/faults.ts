// Translates validation errors by their causes.
import { ApiError } from '../../api/http'
import type { Cause } from '../../api/types'
import { t } from '../../text'
import { causeText } from './Cause'
import { labelOfID } from './kinds'
import { readable } from './readable'

/** A validation error of the server, or a form's own, which is already translated and has no cause. */
export interface Stated {
  message: string
  cause?: Cause | undefined
}

interface Context {
  /** Returns the label of another field of the form, which is given as KEY or KEY=VALUE. */
  titleOf?: (setting: string) => string | undefined
  /** Adapts a message that has no translation. */
  reword?: (text: string) => string
}

/** A validation error in the reader's language, or else the server's sentence. */
export function faultSentence({ message, cause }: Stated, { titleOf, reword = readable }: Context = {}): string {
  const { other, variable, definition } = cause?.params ?? {}
  const translated = causeText(cause && other ? { code: cause.code, params: { ...cause.params, other: titleOf?.(other) ?? other } } : cause)
  if (translated === undefined) return reword(message)
  const sentence = variable ? t('fault.variable', { name: variable, sentence: translated }) : translated
  return definition ? `${labelOfID(definition)}: ${sentence}` : sentence
}

/** The sentence of the first validation error at a pointer. */
export function faultAt(error: unknown, pointer: string): string | undefined {
  const fault = error instanceof ApiError ? error.problem.errors?.find((one): boolean => one.pointer === pointer) : undefined
  return fault && faultSentence(fault)
}
