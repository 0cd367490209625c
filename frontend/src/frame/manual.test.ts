import { existsSync } from 'node:fs'
import { expect, it } from 'vitest'
import { headingId, loadPage, pages, render } from '../screens/manual/pages'
import { manualHref } from '../shared/router/manual'
import { parseHash } from '../shared/router/router'
import { appTopics, clusterTopics, topicOf } from './manual'
import { places } from './places'

const html = new Map(await Promise.all([...pages.keys()].map(async (name) => [name, await loadPage(name) ?? ''] as const)))

function exists(address: string): boolean {
  const { path, query } = parseHash(address)
  const page = html.get(path.slice(1).join('/'))
  return page !== undefined && (query.at === undefined || page.includes(` id="${headingId(query.at)}"`))
}

it('every screen links to an existing page and anchor', () => {
  expect(places.filter((place) => !Object.hasOwn(clusterTopics, place.id))).toEqual([])
  expect([...Object.values(appTopics), ...Object.values(clusterTopics)].filter((topic) => !exists(manualHref(topic)))).toEqual([])
  expect(['tasks/nothing', 'tasks/logs#nothing'].filter((topic) => exists(manualHref(topic)))).toEqual([])
})

it.each([
  ['#/', false, 'tasks/desktop#find-your-way'],
  ['#/c/x/nodes/node/node-1', true, 'tasks/clusters'],
  ['#/c/x/nodes', false, 'tasks/access'],
  ['#/c/x/d/channel/orders', true, 'reference/kinds#channel'],
  ['#/c/x/constructor', true, 'README'],
])('%s (signed in: %s) links to %s', (address, signedIn, topic) => {
  expect(topicOf(parseHash(address), signedIn)).toBe(topic)
  expect(exists(manualHref(topic))).toBe(true)
})

it('every link between pages has a target', () => {
  const found = (pattern: RegExp) => [...html].flatMap(([name, text]) => [...text.matchAll(pattern)].map(([, to = '']) => ({ name, to })))
  const links = found(/<a href="(#[^"]*)"/g)
  expect(links.length).toBeGreaterThan(300)
  expect(links.filter(({ to }) => !exists(to))).toEqual([])
  expect(found(/<span title="([^"]*)"/g).filter(({ to }) => to.startsWith('docs/') || !existsSync(`../${to}`))).toEqual([])
  expect(html.get('tasks/desktop')).toMatch(/<img src="[^"]*home\.png"/)
})

it('the upgrade page leads to the changelog, which leads back', () => {
  expect(html.get('tasks/upgrade')).toContain(`<a href="${manualHref('CHANGELOG')}">`)
  expect(html.get('CHANGELOG')).toContain(`<a href="${manualHref('tasks/upgrade')}">`)
})

it('links stay inside the cluster, and raw HTML is shown as text', () => {
  const out = render('[a](logs.md#metrics) <b>b</b> [c](../../LICENSE)', 'docs/tasks/health.md', 'x')
  expect(out).toBe('<p><a href="#/c/x/manual/tasks/logs?at=metrics">a</a> &#60;b&#62;b&#60;/b&#62; <span title="LICENSE">c</span></p>\n')
})
