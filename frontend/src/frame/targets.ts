// The screens and actions that the palette offers, apart from those of the current screen.
import { may, sees, writerOf } from '../api/role'
import type { Cluster } from '../api/types'
import { offersOf, type Words } from '../shared/router/actions'
import { href } from '../shared/router/router'
import { newKindText } from '../shared/ui/kinds'
import { type Key, languages, t } from '../text'
import { listTitle } from './crumbs'
import { addressOf, appPlaces, places } from './places'
import type { Searchable } from './search'
import { entryOf, type KindName } from './sections'

export interface Item extends Searchable {
  to: string
  run?: () => void
  /** The equivalent command, for the cluster `of`. */
  words?: Words | undefined
  of?: Cluster | undefined
}

/** The table of keywords.ts, which is loaded with the palette. */
export type Keywords = Readonly<Record<string, readonly string[]>>

/** The title in every language, then the keywords of an entry or action. */
function namesOf(keywords: Keywords, id: string, title: string): string[] {
  const titles = Object.values(languages).map((texts) => texts[title as Key]).filter((text) => typeof text === 'string')
  const phrases = Object.hasOwn(keywords, id) ? keywords[id] : undefined
  return [...titles, ...phrases?.flatMap((list) => list.split(', ')) ?? []]
}

/** One phrase with all verbs and names, so that it matches only word by word, and never precedes the list. */
const creationPhrases = (keywords: Keywords, kind: string): string[] => [namesOf(keywords, 'new', `kinds.one.${kind}`).toReversed().join(' ')]

/** The screens and actions outside a cluster. */
export function appTargets(keywords: Keywords, fixed: boolean): Item[] {
  const screens = appPlaces.filter((place) => !fixed || place.onNode).map(({ id, title }): Item => (
    { title: t(title), hint: id === '' ? 'g h' : '', to: href(id ? [id] : []), keywords: namesOf(keywords, `/${id}`, title) }
  ))
  const action = (title: Key, to: string): Item => ({ title: t(title), hint: '', to, keywords: namesOf(keywords, title, title) })
  if (fixed) return screens
  return [...screens, action('rollout.newPromotion', href(['compare'])), action('rollout.newUpgrade', href(['rollouts', 'new'])), action('prefs.import', href(['add'], { by: 'file' }))]
}

interface Scope {
  cluster: Cluster
  /** Whether it is the sidebar's cluster, to which the shortcuts apply. */
  current: boolean
  fixed: boolean
  kinds: readonly KindName[]
}

/** The screens, lists of definitions and actions of a cluster that the account may open. */
export function clusterTargets(keywords: Keywords, { cluster, current, fixed, kinds }: Scope): Item[] {
  const common = { hint: cluster.name, elsewhere: !current }
  const screens = places.filter((place) => sees(cluster, place.role)).map((place): Item => ({
    ...common, title: t(place.title), to: addressOf(place, cluster), keywords: namesOf(keywords, place.id, place.title), ...(current && { hint: `${cluster.name} · g ${place.key}` }),
  }))
  const lists = kinds.map((kind): Item => {
    const id = `d/${kind.name}`
    return { ...common, title: listTitle(kind), to: href(['c', cluster.id, 'd', kind.name]), keywords: entryOf(id) === id ? namesOf(keywords, id, `kinds.many.${kind.name}`) : [] }
  })
  const creations = kinds.filter((kind) => may(cluster, writerOf(kind.name))).map((kind): Item => (
    { ...common, title: newKindText(kind), to: href(['c', cluster.id, 'new', kind.name]), keywords: creationPhrases(keywords, kind.name) }
  ))
  const actions = offersOf(cluster, fixed).map((offer): Item => (
    { ...common, title: t(offer.title), to: offer.to(cluster), keywords: namesOf(keywords, offer.title, offer.title), words: offer.words, of: cluster }
  ))
  return [...screens, ...lists, ...actions, ...creations]
}
