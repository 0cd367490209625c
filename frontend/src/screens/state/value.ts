// A value as it is typed: JSON.
import { readJSON } from '../../api/json'

export type Typed = { value: unknown } | { fault: string }

export function parsed(text: string): Typed {
  try {
    return { value: readJSON(text) }
  } catch (error) {
    return { fault: error instanceof Error ? error.message : String(error) }
  }
}

/** How long an entry still has, as the API takes it; undefined when it stays for good. */
export function leftOf(expires: string | undefined, now = Date.now()): string | undefined {
  return expires === undefined ? undefined : `${Math.max(1, Math.round((Date.parse(expires) - now) / 1000))}s`
}
