import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster, Kind } from '../../api/types'
import { fieldsOfKind } from '../../shared/form/model'
import { eventually, typeInto } from '../../testkit'
import { Editor } from './Editor'

Object.assign(globalThis, { IS_REACT_ACT_ENVIRONMENT: true })

const cluster = { id: 'bench', name: 'Test bench', state: 'up', signed_in_as: 'ann', role: 'admin' } as Cluster
const properties = { host: { type: 'string' }, path: { type: 'string' }, code: { 'type': 'string', 'pattern': '^\\d+$', 'x-advanced': true } }
const kind = { name: 'sample', schema: { type: 'object', properties, required: ['host', 'path'] } } as unknown as Kind

const input = (id: string): HTMLElement | null => document.getElementById(id)
const invalid = (): string[] => [...document.querySelectorAll('input[aria-invalid="true"]')].map((one) => one.id)
const save = (): Promise<void> => act(async () => document.querySelector<HTMLElement>('.foot button')?.click())

async function open(name: string, spec: object): Promise<void> {
  vi.stubGlobal('fetch', () => Promise.resolve(Response.json({ items: [] })))
  const box = document.body.appendChild(document.createElement('div'))
  const root = createRoot(box)
  const queries = new QueryClient()
  onTestFinished(() => {
    act(() => root.unmount())
    box.remove()
    queries.clear()
    localStorage.clear()
    vi.unstubAllGlobals()
  })
  const editor = <Editor cluster={cluster} kind={kind} fields={fieldsOfKind(kind)} start={{ name, spec }} />
  await act(async () => root.render(<MantineProvider env="test"><QueryClientProvider client={queries}>{editor}</QueryClientProvider></MantineProvider>))
}

it('scrolls to a missing name, and focuses it', async () => {
  await open('', { host: 'erp' })
  act(() => input('f/host')?.focus())
  const scroll = vi.spyOn(input('name') as HTMLElement, 'scrollIntoView')
  await save()
  await eventually(() => act(async () => expect(document.activeElement?.id).not.toBe('f/host')))
  expect(document.activeElement?.id).toBe('name')
  expect(scroll).toHaveBeenCalled()
})

it('removes only the error of the value that has changed', async () => {
  await open('', {})
  await save()
  expect(invalid()).toEqual(['name', 'f/host', 'f/path'])
  act(() => typeInto(input('f/host'), 'erp'))
  expect(invalid()).toEqual(['name', 'f/path'])
  act(() => typeInto(input('name'), 'erp'))
  expect(invalid()).toEqual(['f/path'])
})

it('leaves the fold of a corrected field open', async () => {
  await open('erp', { host: 'erp', path: '/', code: 'x' })
  const fold = document.querySelector('details') as HTMLDetailsElement
  act(() => {
    fold.open = false
    fold.dispatchEvent(new Event('toggle'))
  })
  await save()
  act(() => typeInto(input('f/code'), '1'))
  expect([invalid(), fold.open]).toEqual([[], true])
})

it('retains a corrected field that the search does not match', async () => {
  await open('erp', { host: 'erp' })
  act(() => typeInto(document.querySelector('input[type=search]'), 'host'))
  expect(input('f/path')).toBeNull()
  await save()
  act(() => typeInto(input('f/path'), '/'))
  expect(invalid()).toEqual([])
  expect(input('f/path')).not.toBeNull()
})
