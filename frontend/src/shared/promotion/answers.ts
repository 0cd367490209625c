// What a promotion asks the user, and the user's answers.
import { readJSON, readNumber, shown, writeJSON } from '../../api/json'

export interface SecretAnswer {
  /** 'clear' for a value, or the scheme of a reference: env, file or cred. */
  source: string
  text: string
}

/** The answers for one target cluster, by ID. They can contain plaintext secrets: never store them or use them in a query key. */
export interface Answers {
  /** Values of variables and addresses, as typed. */
  values: Readonly<Record<string, string>>
  secrets: Readonly<Record<string, SecretAnswer>>
  /** Dependencies and fields that the user has selected or deselected. */
  selected: Readonly<Record<string, boolean>>
}

export const noAnswers: Answers = { values: {}, secrets: {}, selected: {} }

/** A variable or a secret that the target lacks. It stays listed after it is answered. */
export interface Need {
  /** variable/NAME, or kind/name#pointer for a secret. */
  id: string
  type: 'variable' | 'secret'
  label: string
  answered: boolean
  /** The source's value of a variable, as an example. It is never used as the answer. */
  example?: string
  /** The source's env:, file: or cred: reference, which applies unless the user enters something else. */
  reference?: SecretAnswer
  multiline?: boolean
}

/** Formats a value for a text input. */
export function inputText(value: unknown): string {
  if (Array.isArray(value) && value.every((one) => typeof one === 'string' && !one.includes(','))) return value.map(shown).join(', ')
  return typeof value === 'string' ? shown(value) : writeJSON(value ?? '')
}

/** Parses input as the type that `like` has. Anything else stays a string, which the target rejects with the field's name. */
export function parseInput(text: string, like: unknown): unknown {
  if (typeof like === 'number') return /^-?\d+(\.\d+)?$/.test(text.trim()) ? readNumber(text) : text
  if (typeof like === 'string') return text
  if (Array.isArray(like) && !text.trim().startsWith('[')) return text.split(',').map((one) => one.trim()).filter(Boolean)
  try {
    return readJSON(text)
  } catch {
    return text
  }
}
