import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import type { AppInfo, Cluster } from '../api/types'
import { App } from './App'
import { kindKeys, type Place, places } from './places'
import { eventually } from '../testkit'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => ends.splice(0).reverse().forEach((end) => end()))

const at = '2026-01-02T03:04:05Z'
const cluster: Cluster = {
  id: 'bench', name: 'Test bench', urls: ['https://127.0.0.1:1'], fingerprint: 'sha256:00', protected: false, read_only: false,
  state: 'up', since: at, seen: at, addresses: [], signed_in_as: 'ann', role: 'operator',
}

/** Answers what the frame asks; the poll for changes and the status request stay open. */
function serve(role: string) {
  const app: AppInfo = { mode: 'node', version: 'test', fixed: true }
  const answers: Record<string, unknown> = { app, clusters: { items: [{ ...cluster, role }] } }
  vi.stubGlobal('fetch', (input: string) => {
    const path = input.replace(/^.*\/?api\//, '')
    if (path.startsWith('events') || path.endsWith('/status')) return new Promise(() => undefined)
    return Promise.resolve(Response.json(answers[path] ?? { items: [] }))
  })
  ends.push(() => vi.unstubAllGlobals())
}

/** Opens the whole user interface at an address. */
async function open(address: string) {
  location.hash = address
  const box = document.createElement('div')
  document.body.append(box)
  const root = createRoot(box)
  const queries = new QueryClient({ defaultOptions: { queries: { retry: false } } })
  ends.push(() => act(() => root.unmount()), () => queries.clear(), () => box.remove())
  await act(async () => root.render(<MantineProvider><QueryClientProvider client={queries}><App /></QueryClientProvider></MantineProvider>))
  const main = () => box.querySelector('main')?.textContent
  const until = (holds: () => void) => act(() => eventually(holds))
  return { box, main, until }
}

/** What docs/development/checklists.md says of a new screen: the screen, and its line. */
function addScreen() {
  const Weather = ({ cluster: of }: { cluster: Cluster }) => <h1>The weather over {of.name}</h1>
  const line: Place = { id: 'weather' as Place['id'], title: 'about.title', key: '+', role: 'operator', screen: Weather }
  places.push(line)
  ends.push(() => places.splice(places.indexOf(line), 1))
}

it('a new screen is a line: it has its address, its link, its key and its role', async () => {
  addScreen()
  serve('operator')
  const { box, main, until } = await open('#/c/bench/weather')
  await until(() => expect(main()).toBe('The weather over Test bench'))
  const link = box.querySelector('.screen-tabs a[aria-current=page]')
  expect(link?.getAttribute('href')).toBe('#/c/bench/weather')
  await act(async () => { location.hash = '#/c/bench/nowhere' })
  await until(() => expect(main()).toContain('Not found'))
  await act(async () => { for (const key of 'g+') dispatchEvent(new KeyboardEvent('keydown', { key })) })
  await until(() => expect(main()).toBe('The weather over Test bench'))
})

it('who may not see a screen has no link to it, and hears who may', async () => {
  addScreen()
  serve('viewer')
  const { box, main, until } = await open('#/c/bench/weather')
  await until(() => expect(main()).toContain('operator'))
  expect(box.querySelector('nav a')).not.toBeNull()
  expect(box.querySelector('nav a[href$="/weather"]')).toBeNull()
})

it('places have keys of their own, and none has that of home', () => {
  const keys = [...places.map((place) => place.key), ...kindKeys.values()]
  expect(keys).toEqual([...new Set(keys)])
  expect(keys).not.toContain('h')
})
