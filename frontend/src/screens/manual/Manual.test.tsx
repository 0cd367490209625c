import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act, type ReactNode } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import { parseHash, replace, useRoute } from '../../shared/router/router'
import { eventually } from '../../testkit'
import Manual from './Manual'
import { headingId, loadMarkdown } from './pages'
import * as searching from './search'
import { sectionsOf } from './sections'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => ends.splice(0).reverse().forEach((end) => end()))

const Routed = (): ReactNode => <Manual route={useRoute()} />
const until = (holds: () => void): Promise<void> => eventually(() => act(async () => holds()))

async function open(address: string): Promise<HTMLElement> {
  const before = location.href
  replace(address)
  const box = document.body.appendChild(document.createElement('div'))
  const root = createRoot(box)
  const queries = new QueryClient({ defaultOptions: { queries: { retry: false } } })
  ends.push(() => vi.restoreAllMocks(), () => replace(before), () => box.remove(), () => queries.clear(), () => act(() => root.unmount()))
  await act(async () => root.render(<MantineProvider env="test"><QueryClientProvider client={queries}><Routed /></QueryClientProvider></MantineProvider>))
  return box
}

async function type(box: HTMLElement, text: string): Promise<void> {
  const field = box.querySelector('[role=search] input')
  await act(async () => {
    Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value')?.set?.call(field, text)
    field?.dispatchEvent(new Event('input', { bubbles: true }))
  })
}

/** Returns a function that gives the IDs of the elements that were scrolled to. */
function watchScrolling(): () => string[] {
  const scroll = vi.spyOn(Element.prototype, 'scrollIntoView')
  return () => scroll.mock.contexts.map((element) => (element as Element).id)
}

it('a former address opens its page at the anchor', async () => {
  const [, section] = sectionsOf('tasks/builder', await loadMarkdown('tasks/builder') ?? '')
  const scrolled = watchScrolling()
  const box = await open(`#/manual/guides/mapper?at=${section?.anchor}`)
  await until(() => expect(box.querySelector('h1')?.textContent).toBe(section?.title))
  expect(scrolled()).toContain(headingId(section?.anchor ?? ''))
})

it('a result opens its section inside the cluster', async () => {
  const load = vi.spyOn(searching, 'loadIndex')
  const scrolled = watchScrolling()
  const box = await open('#/c/a/manual')
  await until(() => expect(box.querySelector('h1')).not.toBeNull())
  expect(load).not.toHaveBeenCalled()

  await type(box, 'how do I restore a backup')
  await until(() => expect(box.querySelector('li mark')).not.toBeNull())
  expect(parseHash(location.hash).query.q).toBe('how do I restore a backup')
  const link = box.querySelector('li a[href*="?at="]')
  const [address, label] = [link?.getAttribute('href') ?? '', link?.textContent]
  expect(address).toMatch(/^#\/c\/a\/manual\//)

  await act(async () => replace(address))
  const id = headingId(parseHash(address).query.at ?? '')
  await until(() => expect(`${box.querySelector('h1')?.textContent} › ${document.getElementById(id)?.textContent}`).toBe(label))
  expect(scrolled()).toContain(id)
})

it('says that nothing matches, and returns to the page when the field is cleared', async () => {
  vi.spyOn(searching, 'loadIndex').mockResolvedValue(searching.indexOf([['tasks/a', '# Title']]))
  const box = await open('#/manual?q=zebra')
  await until(() => expect(box.textContent).toContain('No results for “zebra”'))
  await type(box, '')
  await until(() => expect(box.querySelector('article h1')).not.toBeNull())
})

it('shows that the search is loading, and that it has failed', async () => {
  let fail: (error: Error) => void = () => {}
  vi.spyOn(searching, 'loadIndex').mockReturnValue(new Promise((_, reject) => { fail = reject }))
  const box = await open('#/manual?q=backup')
  expect(box.querySelector('[role=status]')?.textContent).toContain('Loading')
  fail(new TypeError('Failed to fetch'))
  await until(() => expect(box.querySelector('[role=alert]')?.textContent).toMatch(/could not load the manual.*Reload/))
})
