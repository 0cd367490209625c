// Ranks the palette's items.
import { best } from '../shared/list/fuzzy'

interface Searchable {
  title: string
  hint: string
  synonyms?: string | undefined
}

/**
 * Returns items whose title contains the text, then those with a synonym that starts with it,
 * then fuzzy matches. Synonyms are not matched fuzzily, because long word lists match almost anything.
 */
export function search<T extends Searchable>(typed: string, items: readonly T[], limit: number): T[] {
  const text = typed.trim().toLowerCase()
  const fuzzy = best(typed, items, (item) => `${item.title} ${item.hint}`, limit)
  const literal = fuzzy.filter((item) => item.title.toLowerCase().includes(text))
  const synonymous = items.filter((item) => item.synonyms && ` ${item.synonyms.toLowerCase()}`.includes(` ${text}`))
  return [...new Set([...literal, ...synonymous, ...fuzzy])].slice(0, limit)
}
