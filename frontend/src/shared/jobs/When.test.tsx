import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act, useState } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import { setAt } from '../../api/pointer'
import type { Cluster, JobPreview, List, Planned } from '../../api/types'
import type { Fault } from '../form/check'
import { FormParts } from '../form/context'
import When from './When'
import { eventually } from '../../testkit'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => ends.splice(0).reverse().forEach((end) => end()))

/** Stands beside a form with a spec, where the cluster answers so. */
async function open(start: Record<string, unknown>, answer: JobPreview | List<Planned>, readOnly = false) {
  const seen = { spec: start as unknown, faults: [] as Fault[], asked: [] as unknown[] }
  vi.stubGlobal('fetch', (input: string, init: { body?: string }) => {
    seen.asked.push(init.body ? JSON.parse(init.body) : input)
    return Promise.resolve(Response.json(answer))
  })
  ends.push(() => vi.unstubAllGlobals())
  const Form = () => {
    const [spec, setSpec] = useState<unknown>(start)
    seen.spec = spec
    const parts = { spec, stored: {}, faults: new Map(), readOnly, names: () => [], change: (path: readonly (string | number)[], value: unknown) => setSpec((now: unknown) => setAt(now, path, value)) }
    const [tell] = useState(() => (faults: Fault[]) => { seen.faults = faults })
    return <FormParts value={parts}><When cluster={{ id: 'bench' } as Cluster} name="a" onFaults={tell} /></FormParts>
  }
  const box = document.createElement('div')
  document.body.append(box)
  const root = createRoot(box)
  const queries = new QueryClient({ defaultOptions: { queries: { retry: false } } })
  ends.push(() => act(() => root.unmount()), () => queries.clear(), () => box.remove())
  await act(async () => root.render(<MantineProvider env="test"><QueryClientProvider client={queries}><Form /></QueryClientProvider></MantineProvider>))
  const until = (holds: () => void) => eventually(() => act(async () => holds()))
  return { seen, box, until }
}

const next = [{ job: 'a', planned: '2027-03-28T01:00:00Z', local: '2027-03-28 03:00 +02:00', note: '02:30 is left out' }]

it('shows the next calls in the zone of the job, with what a change of clocks does to them', async () => {
  const { seen, box, until } = await open({ cron: '30 2 * * *', zone: 'Europe/Warsaw', payload: { a: 1 } }, { next })
  await until(() => expect(box.querySelector('.next-calls')?.textContent).toContain('03:00'))
  expect(box.textContent).toContain('02:30 is left out')
  expect(seen.asked).toEqual([{ spec: { service: 'signalbox.echo', cron: '30 2 * * *', zone: 'Europe/Warsaw' }, n: 6 }])
})

it.each([[[{ job: 'a', planned: '2027-03-30T10:00:00Z', local: '', warning: 'ambiguous' }]], [[]]])('shows a warning about the rule once, with or without next calls', async (calls: Planned[]) => {
  const { box, until } = await open({ cron: '0 0 10 ? * 2' }, { next: calls, warnings: ['ambiguous'] })
  await until(() => expect(box.textContent?.match(/ambiguous/g)).toHaveLength(1))
})

it('a fault of the rule is told to its field', async () => {
  const { seen, box, until } = await open({ cron: '99 2 * * *' }, { next: [], faults: [{ pointer: '/cron', message: 'there is no minute 99' }] })
  await until(() => expect(seen.faults).toEqual([{ pointer: '/cron', message: 'there is no minute 99' }]))
  expect(box.querySelector('.next-calls')).toBeNull()
})

it('asks for nothing while there is no rule', async () => {
  const { seen, box } = await open({ service: 'x' }, { next })
  expect(box.textContent).toContain('Choose a schedule')
  expect(seen.asked).toEqual([])
})

it('who may not change the job sees when it comes, and no choice', async () => {
  const { seen, box, until } = await open({ cron: '30 2 * * *', zone: 'Europe/Warsaw' }, { items: next }, true)
  await until(() => expect(box.querySelector('.next-calls')?.textContent).toContain('03:00'))
  expect(box.querySelector('input')).toBeNull()
  expect(seen.asked).toEqual(['/api/clusters/bench/v1/jobs/a/next?n=6'])
})
