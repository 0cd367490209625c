import type { Hit } from './search'
import { termsOf } from './terms'

export interface Part {
  text: string
  /** Whether it is a word of the question. */
  matched: boolean
}

const maxWords = 36
const wordsBeforeMatch = 8

/** The passage of a section that has most of the question's terms, word by word. */
export function excerptOf({ section, terms }: Hit): Part[] {
  const matches = (text: string): number => new Set(termsOf(text).filter((term) => terms.has(term))).size
  const [best] = section.blocks.map((text) => ({ text, matches: matches(text) })).sort((a, b) => b.matches - a.matches)
  const words = best?.text.split(' ').map((text) => ({ text, matched: matches(text) > 0 })) ?? []
  const start = Math.max(0, Math.min(words.findIndex((word) => word.matched) - wordsBeforeMatch, words.length - maxWords))
  const ellipsis = (omits: boolean): Part[] => (omits ? [{ text: '…', matched: false }] : [])
  return [...ellipsis(start > 0), ...words.slice(start, start + maxWords), ...ellipsis(start + maxWords < words.length)]
}
