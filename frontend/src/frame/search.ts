// Ranks the palette's items.
import { fuzzy } from '../shared/list/fuzzy'

export interface Searchable {
  title: string
  hint: string
  /** Other names, the most fitting first. */
  keywords?: readonly string[] | undefined
  /** A screen or action that every cluster has, of another cluster than the current one. */
  elsewhere?: boolean | undefined
}

/** The kinds of match, best first. Keywords are never matched loosely, because long lists match almost anything. */
const tiers = { title: 0, inflectedTitle: 1, keyword: 2, titleStart: 3, keywordStart: 4, titleWord: 5, allWords: 6, insideTitle: 7, loose: 20 }

/** Moves a match behind all others that are not loose, so that 50 clusters do not fill the list with one screen. */
const elsewherePenalty = 10

/** Ignores case, and how an umlaut is typed. */
const fold = (text: string): string =>
  text.toLowerCase().replace(/ß/g, 'ss').replace(/[äöü]/g, (letter) => letter.normalize('NFD').charAt(0)).replace(/([aou])e/g, '$1')

/** Whether two words differ at most by an English or German plural ending. */
function inflected(a: string, b: string): boolean {
  const [short, long] = a.length < b.length ? [a, b] : [b, a]
  return a === b || (short.length > 2 && long.startsWith(short) && /^(e?[sn]|e)$/.test(long.slice(short.length)))
}

const wordsOf = (text: string): string[] => text.split(/[\s./_:·-]+/).filter(Boolean)

/** The tier of a match, and its order within the tier; lower is better. `text` is `typed`, folded. */
function match(typed: string, text: string, item: Searchable): [tier: number, order: number] | undefined {
  const title = fold(item.title)
  const keywords = item.keywords?.map(fold) ?? []
  if (title === text) return [tiers.title, 0]
  if (inflected(title, text)) return [tiers.inflectedTitle, 0]
  const same = keywords.findIndex((one) => inflected(one, text))
  if (same >= 0) return [tiers.keyword, same]
  if (title.startsWith(text)) return [tiers.titleStart, title.length]
  const begun = keywords.findIndex((one) => one.startsWith(text))
  if (begun >= 0) return [tiers.keywordStart, begun]
  if (wordsOf(title).some((word) => word.startsWith(text))) return [tiers.titleWord, title.length]
  const known = wordsOf([title, fold(item.hint), ...keywords].join(' '))
  const wanted = wordsOf(text)
  if (wanted.length > 0 && wanted.every((one) => known.some((word) => word.startsWith(one) || inflected(word, one)))) return [tiers.allWords, title.length]
  if (title.includes(text)) return [tiers.insideTitle, title.length]
  const score = fuzzy(typed, `${item.title} ${item.hint}`)
  return score === undefined ? undefined : [tiers.loose, -score]
}

/** The best matches, best first. Equal ones retain their order. */
export function search<T extends Searchable>(typed: string, items: readonly T[], limit: number): T[] {
  const text = fold(typed.trim().replace(/\s+/g, ' '))
  if (text === '') return items.slice(0, limit)
  const found = items.flatMap((item) => {
    const [tier, order = 0] = match(typed, text, item) ?? []
    return tier === undefined ? [] : [{ item, tier: item.elsewhere ? tier + elsewherePenalty : tier, order }]
  })
  found.sort((a, b) => a.tier - b.tier || a.order - b.order)
  // Loose matches only help when nothing else matches.
  const close = found.filter(({ tier }) => tier < tiers.loose)
  return (close.length > 0 ? close : found).slice(0, limit).map(({ item }) => item)
}
