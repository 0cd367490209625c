// The consequences and warnings with which the server responds to a planned change.
import { useState } from 'react'
import type { FieldWarning, Notice } from '../../api/types'
import { causeText } from './Cause'

/** What every plan, dry run and write has in common. */
export interface Reviewed {
  warnings?: readonly string[] | undefined
  notices?: readonly Notice[] | undefined
  field_warnings?: readonly FieldWarning[] | undefined
  consequences?: readonly Notice[] | undefined
}

/** Returns the warnings in the user's language, without those that are consequences too. */
export function warningsOf({ warnings = [], notices = [], field_warnings: atFields = [], consequences = [] }: Reviewed): string[] {
  const stated = new Set(consequences.map((one) => one.text))
  const causes = new Map([...notices.map((one) => [one.text, one.cause] as const), ...atFields.map((one) => [one.message, one.cause] as const)])
  return warnings.filter((text) => !stated.has(text)).map((text) => causeText(causes.get(text)) ?? text)
}

export interface Confirmations {
  consequences: readonly Notice[]
  isConfirmed: (one: Notice) => boolean
  set: (some: readonly Notice[], confirmed: boolean) => void
  /** Every consequence is confirmed, or there is none. */
  complete: boolean
}

/** A confirmation applies to one sentence, so a plan that changes asks again for what is new. */
export function useConfirmations(all: readonly Notice[] = []): Confirmations {
  const [confirmed, setConfirmed] = useState<ReadonlySet<string>>(new Set())
  const consequences = [...new Map(all.map((one) => [one.text, one])).values()]
  const isConfirmed = (one: Notice): boolean => confirmed.has(one.text)
  const set = (some: readonly Notice[], on: boolean): void => {
    const texts = new Set(some.map((one) => one.text))
    setConfirmed((now) => new Set(on ? [...now, ...texts] : [...now].filter((text) => !texts.has(text))))
  }
  return { consequences, isConfirmed, set, complete: consequences.every(isConfirmed) }
}
