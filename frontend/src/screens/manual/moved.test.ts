import { expect, it } from 'vitest'
import { currentAddress, moved } from './moved'
import { headingId, loadPage, pages } from './pages'

const html = new Map(await Promise.all([...pages.keys()].map(async (name) => [name, await loadPage(name) ?? ''] as const)))

function exists(address: string): boolean {
  const [name = '', anchor] = address.split('#')
  return html.has(name) && (anchor === undefined || html.get(name)?.includes(` id="${headingId(anchor)}"`) === true)
}

it('every former address leads to an existing page and anchor', () => {
  expect([...moved].filter(([, current]) => !exists(current))).toEqual([])
  expect(['README', 'tasks/nothing', 'README#nothing'].filter(exists)).toEqual(['README'])
})

it('no former address hides an existing one', () => {
  expect([...moved.keys()].filter(exists)).toEqual([])
})

const moves = new Map([
  ['guides/a', 'tasks/a'],
  ['guides/a#limits', 'reference/a#size'],
  ['guides/a#example', 'tasks/example'],
  ['guides/merged', 'tasks/a#merged'],
  ['tasks/a#rare', 'reference/a#rare'],
])

it.each([
  ['guides/a', '', 'tasks/a', ''],
  ['guides/a', 'steps', 'tasks/a', 'steps'],
  ['guides/a', 'limits', 'reference/a', 'size'],
  ['guides/a', 'example', 'tasks/example', ''],
  ['guides/merged', '', 'tasks/a', 'merged'],
  ['guides/merged', 'steps', 'tasks/a', 'steps'],
  ['tasks/a', 'rare', 'reference/a', 'rare'],
  ['tasks/a', 'steps', 'tasks/a', 'steps'],
  ['constructor', '', 'constructor', ''],
])('%s#%s is now %s#%s', (formerName, formerAnchor, name, anchor) => {
  expect(currentAddress(formerName, formerAnchor, moves)).toEqual({ name, anchor })
})
