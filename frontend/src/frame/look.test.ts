// Screens use the shared components, so that one thing has one look and one name.
import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { de } from '../text/de'
import { en } from '../text/en'

const sources = readdirSync('src', { recursive: true, encoding: 'utf8' })
  .filter((name) => /(?<!\.test)\.tsx$/.test(name))
  .map((name) => ({ name: name.replaceAll('\\', '/'), text: readFileSync(`src/${name}`, 'utf8') }))

it.each([
  ['a page title', /<h1\b|className="head"/, ['shared/ui/PageHeader.tsx']],
  ['a status', /className="(status-badge|state|dot)[ "]/, ['shared/ui/Status.tsx']],
  ['the color of a cluster', /background: \w+\.colour/, []],
  ['a filter bar', /className="(tools\b|[^"]*filter-bar)/, ['shared/list/FilterBar.tsx']],
  ['a definition as kind/name', />[^<>`]*[^$]\{[\w.]*kind\}\/[{<]|>\{keyOf\(\w+\)\}</, []],
])('only the shared component renders %s', (_, pattern, owners) => {
  expect(sources.filter(({ text }) => pattern.test(text)).map(({ name }) => name)).toEqual(owners)
})

const textsLike = (catalog: object, pattern: RegExp) => Object.entries(catalog).filter(([key, text]) => !key.startsWith('synonyms.') && pattern.test(JSON.stringify(text))).map(([key]) => key)

it('no status has a second word', () => {
  const buttons = ['devices.browse.done', 'send.done']
  expect(textsLike(en, /^"(up|down|degraded|done|succeeded|successful)"$/i)).toEqual(buttons)
})

it('a promotion is never called a rollout', () => {
  expect([...textsLike(en, /\broll ?outs?\b/i), ...textsLike(de, /rollout/i)]).toEqual([])
})
