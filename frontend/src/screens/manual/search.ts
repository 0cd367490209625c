// The search of the manual: BM25 over its sections, with more weight for titles and headings.
import { loadMarkdown, pages } from './pages'
import { type Section, sectionsOf } from './sections'
import { termsOf } from './terms'

interface Entry {
  section: Section
  /** The weight of its kind of page. */
  weight: number
  title: Set<string>
  heading: Set<string>
  /** How often each term occurs in the text. */
  counts: Map<string, number>
  length: number
}

export interface Index {
  /** The sections that have each term. */
  entries: Map<string, Entry[]>
  size: number
  averageLength: number
}

export interface Hit {
  section: Section
  /** The terms that were searched for. */
  terms: ReadonlySet<string>
}

const maxHits = 20
const maxHitsPerPage = 2

/** Among similar matches, tasks come first. A name that only a generated page has is still found there. */
function weightOf({ page, heading }: Section, markdown: string): number {
  if (markdown.startsWith('<!-- Generated') || /^(development\/|CHANGELOG$|README$)/.test(page)) return 0.5
  if (!/^(tasks|start)\//.test(page)) return 0.75
  // These closing sections repeat the words of their task, but do not say how to do it.
  return heading === 'Result' || heading === 'Reference' ? 0.6 : 1
}

function entryOf(section: Section, weight: number): Entry {
  const terms = termsOf(section.blocks.join('\n'))
  const counts = new Map<string, number>()
  for (const term of terms) counts.set(term, (counts.get(term) ?? 0) + 1)
  return { section, weight, title: new Set(termsOf(section.title)), heading: new Set(termsOf(section.heading)), counts, length: terms.length }
}

/** Indexes the Markdown of pages, by their names. */
export function indexOf(texts: Iterable<readonly [page: string, markdown: string]>): Index {
  const all = [...texts].flatMap(([page, markdown]) => sectionsOf(page, markdown).map((section) => entryOf(section, weightOf(section, markdown))))
  const entries = new Map<string, Entry[]>()
  for (const entry of all) {
    for (const term of new Set([...entry.title, ...entry.heading, ...entry.counts.keys()])) {
      const list = entries.get(term) ?? []
      list.push(entry)
      entries.set(term, list)
    }
  }
  return { entries, size: all.length, averageLength: all.reduce((sum, entry) => sum + entry.length, 0) / all.length }
}

/** Loads and indexes every page. */
export async function loadIndex(): Promise<Index> {
  return indexOf(await Promise.all([...pages.keys()].map(async (page) => [page, await loadMarkdown(page) ?? ''] as const)))
}

/** The term itself if the manual has it. Otherwise the most common one that completes it, because the user may still be typing. */
function complete(index: Index, term: string): string {
  if (index.entries.has(term)) return term
  const [commonest] = [...index.entries].filter(([known]) => known.startsWith(term)).sort(([, a], [, b]) => b.length - a.length)
  return commonest?.[0] ?? term
}

/** `rarity` has the inverse document frequency of each term of the question. */
function score(entry: Entry, rarity: ReadonlyMap<string, number>, averageLength: number): number {
  // The text below the title stands for the whole page, so the title is its heading.
  const heading = entry.section.heading ? entry.heading : entry.title
  let [sum, found, asked] = [0, 0, 0]
  for (const [term, weight] of rarity) {
    const count = entry.counts.get(term) ?? 0
    const inText = count / (count + 0.6 + 0.6 * entry.length / averageLength)
    // A word counts more in a short heading, which is about nothing else.
    const inHeading = heading.has(term) ? 0.8 + 0.6 / heading.size : 0
    const match = inText + Math.max(inHeading, entry.title.has(term) ? 0.7 : 0)
    sum += weight * match
    found += match > 0 ? weight : 0
    asked += weight
  }
  return entry.weight * sum * found / asked
}

/** The sections that answer a question, best first. They need not have all of its words. */
export function search(index: Index, question: string): Hit[] {
  const terms = new Set(termsOf(question).map((term) => complete(index, term)).filter((term) => index.entries.has(term)))
  const entriesWith = (term: string): Entry[] => index.entries.get(term) ?? []
  const rarity = new Map([...terms].map((term) => [term, Math.log(1 + index.size / entriesWith(term).length)]))
  const shown = new Map<string, number>()
  return [...new Set([...terms].flatMap(entriesWith))]
    .map((entry) => ({ section: entry.section, score: score(entry, rarity, index.averageLength) }))
    .sort((a, b) => b.score - a.score)
    .filter(({ section: { page } }) => {
      const count = (shown.get(page) ?? 0) + 1
      shown.set(page, count)
      return count <= maxHitsPerPage
    })
    .slice(0, maxHits)
    .map(({ section }) => ({ section, terms }))
}
