import { afterEach, expect, it, vi } from 'vitest'
import { planCopyBack } from './copyBack'
import { loadExport, storeCopy } from './merge'
import { initialAnswers } from './review/answers'

afterEach(() => { vi.unstubAllGlobals() })

const source = { cluster: 'west', revision: 7, keys: [], drift: ['outgoing/erp/retries', 'job/nightly/interval'] }
const exported = { revision: 7, request: { untracked: true } }

it('offers only the local changes', async () => {
  const items = [{ id: 'outgoing/erp/retries' }, { id: 'outgoing/erp/timeout' }, { id: 'job/nightly/cron', source: { interval: '1h' } }, { id: 'package/orders' }, { id: 'cache/needed', op: 'create' }]
  vi.stubGlobal('fetch', () => Promise.resolve(Response.json({ items: items.map((one) => ({ op: 'update', ...one })) })))
  const { plan, request } = await planCopyBack('test', exported, source.drift, initialAnswers(), new AbortController().signal)
  expect(plan.items.map((one) => one.id)).toEqual(['outgoing/erp/retries', 'job/nightly/cron', 'cache/needed'])
  expect(request?.answers?.skip).toEqual(['outgoing/erp/timeout', 'package/orders'])
})

it('fails and leaves no rollout if its export cannot be stored', async () => {
  const methods: unknown[] = []
  vi.stubGlobal('fetch', (_: string, { method }: RequestInit) => {
    methods.push(method)
    return Promise.resolve(method === 'PUT' ? Response.json({ code: 'internal', detail: 'disk full' }, { status: 500 }) : Response.json({ id: 'r' }))
  })
  await expect(storeCopy({ name: 'r', observe_seconds: 0, source, targets: [] }, exported)).rejects.toThrow('disk full')
  expect(methods).toEqual(['POST', 'PUT', 'DELETE'])
})

it('stays untracked if its export was lost', async () => {
  vi.stubGlobal('fetch', (url: string, { method }: RequestInit) =>
    Promise.resolve(url.endsWith('/export') && method !== 'PUT' ? Response.json({ code: 'not_found', status: 404 }, { status: 404 }) : Response.json({ revision: 7, definitions: [], packages: [] })))
  expect((await loadExport('r', source)).request.untracked).toBe(true)
})
