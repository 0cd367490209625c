import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished } from 'vitest'
import type { Field } from '../form/model'
import { BufferProposal } from './BufferProposal'
import { withMqttFields } from './mqttBuffer'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const mqtt = { transport: 'mqtt' }
const buffered = { ...mqtt, readings: { buffer: 'disk' } }
const unbuffered = { ...mqtt, readings: { buffer: 'memory' } }

/** Returns the proposal's text, and the spec after a click on each of its buttons. */
function propose(members: string[], spec: object): { text: string; results: unknown[] } {
  const queries = new QueryClient({ defaultOptions: { queries: { staleTime: Infinity } } })
  queries.setQueryData(['c', 'site', 'nodes'], members.map((name) => ({ name, state: name === 'dead' ? 'down' : 'up' })))
  const box = document.createElement('div')
  const root = createRoot(box)
  onTestFinished(() => {
    act(() => root.unmount())
    queries.clear()
  })
  const results: unknown[] = []
  act(() => root.render(<MantineProvider><QueryClientProvider client={queries}><BufferProposal cluster="site" spec={spec} onChange={(next) => results.push(next)} /></QueryClientProvider></MantineProvider>))
  for (const button of box.querySelectorAll('button')) act(() => button.click())
  return { text: box.querySelector('p')?.textContent ?? '', results }
}

it('asks for a node or no buffer in a cluster', () => {
  expect(propose(['a', 'b'], mqtt).results).toEqual([{ ...mqtt, nodes: 'a' }, { ...mqtt, nodes: 'b' }, unbuffered])
})

it('offers a shared subscription a buffer on every node', () => {
  const shared = { mqtt: { shared_group: 'g' } }
  expect(propose(['a', 'b'], { ...mqtt, ...shared }).results).toEqual([{ ...buffered, ...shared }, { ...unbuffered, ...shared }])
})

it('asks nothing on a single node, or after a choice', () => {
  expect(propose(['a'], mqtt).results).toEqual([])
  for (const spec of [buffered, unbuffered, { ...mqtt, nodes: 'b' }, { ...mqtt, nodes: 'one' }]) expect(propose(['a', 'b'], spec).results).toEqual([])
})

it('says what a named node means', () => {
  expect(propose(['a', 'b'], { ...buffered, nodes: 'b' }).text).toContain('Only b receives')
  expect(propose(['a', 'b'], { ...buffered, nodes: 'x' }).text).toContain('no node named x')
})

it('offers the other nodes if the named one is down', () => {
  const { text, results } = propose(['a', 'dead'], { ...buffered, nodes: 'dead' })
  expect(text).toContain('it is down')
  expect(results).toEqual([{ ...buffered, nodes: 'a' }])
})

it('hides an unused setting unless it must be removed', () => {
  const fields = [{ name: 'readings', fields: [{ name: 'buffer' }, { name: 'values' }] }] as Field[]
  const shown = (spec: object): string[] | undefined => withMqttFields(fields, spec, ['values'])[0]?.fields?.map((one) => one.name)
  expect([shown(buffered), shown({ readings: { values: { t: {} } } })]).toEqual([['buffer'], ['buffer', 'values']])
})
