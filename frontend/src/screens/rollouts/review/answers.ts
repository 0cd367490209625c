// The user's answers to one cluster's plan.
import { readJSON, readNumber, shown, writeJSON } from '../../../api/json'
import type { MergeAnswers, MergeItem } from '../../../api/types'
import { isBinding } from '../../../shared/values/binding'

export type Answer = 'take' | 'keep' | 'skip'
export type Section = 'conflicts' | 'changes' | 'retained'

interface Choice {
  answer: Answer
  section: Section
  /** For an answer from an earlier review, the cluster's revision at that time. */
  revision?: number
}

/** They can contain plaintext secrets: never store them or use them in a query key. */
export interface Answers {
  /** By the ID of the item. */
  choices: Readonly<Record<string, Choice>>
  /** Site values and secrets, by KIND/NAME/FIELD. */
  values: Readonly<Record<string, unknown>>
  /** New variables by name, as typed. */
  variables: Readonly<Record<string, string>>
}

export const initialAnswers = (deselected: string[] = []): Answers =>
  ({ choices: Object.fromEntries(deselected.map((id) => [id, { answer: 'skip', section: 'changes' }])), values: {}, variables: {} })

/** Sets an entry, or removes it if the value is undefined. */
export function withEntry<T>(all: Readonly<Record<string, T>>, id: string, value: T | undefined): Record<string, T> {
  return value === undefined ? Object.fromEntries(Object.entries(all).filter(([key]) => key !== id)) : { ...all, [id]: value }
}

/** An item that is no longer copied loses its entered values, which the cluster would apply regardless. */
export function withChoice(answers: Answers, id: string, choice: Choice | undefined): Answers {
  const values = choice?.answer === 'take' ? answers.values : Object.fromEntries(Object.entries(answers.values).filter(([key]) => !`${key}/`.startsWith(`${id}/`)))
  return { ...answers, values, choices: withEntry(answers.choices, id, choice) }
}

export function mergeAnswers({ choices, values }: Answers, omitted: string[] = []): MergeAnswers {
  const ids = (answer: Answer) => Object.keys(choices).filter((id) => choices[id]?.answer === answer && !omitted.includes(id))
  return { take: ids('take'), keep: ids('keep'), skip: ids('skip'), values }
}

/** How a plan shows a secret or an abbreviated value. */
const incomplete = /•••|…/

/** Proposes for each missing variable the cluster's current value of the fields that will use it. Returns `answers` if there is none. */
export function withCurrentValues(answers: Answers, missing: string[], items: MergeItem[]): Answers {
  const proposed = missing.filter((name) => !Object.hasOwn(answers.variables, name)).flatMap((name) => {
    const fields = items.filter(({ op, action, source }) => op === 'update' && action === 'copy' && isBinding(source) && source.var === name)
    const [text, ...different] = new Set(fields.map(({ target }) => (target === undefined || isBinding(target) ? '' : inputText(target))))
    return text && different.length === 0 && !incomplete.test(text) ? [[name, text] as const] : []
  })
  return proposed.length > 0 ? { ...answers, variables: { ...answers.variables, ...Object.fromEntries(proposed) } } : answers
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
