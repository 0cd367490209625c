import { afterEach, expect, expectTypeOf, it, vi } from 'vitest'
import * as api from './operations'

afterEach(() => vi.unstubAllGlobals())

function respond(body: string, headers: Record<string, string> = {}): { url: string; init: RequestInit }[] {
  const sent: { url: string; init: RequestInit }[] = []
  vi.stubGlobal('fetch', (url: string, init: RequestInit) => {
    sent.push({ url, init })
    return Promise.resolve(new Response(body, { headers }))
  })
  return sent
}

it('encodes the cluster and the path parameters', () => {
  expect(api.showDefinition.request('a b', { kind: '{name}', name: 'x/$&?' }).path).toBe('clusters/a%20b/v1/definitions/%7Bname%7D/x%2F%24%26%3F')
})

it('omits empty query parameters, but not false or 0', () => {
  const { path } = api.listRuns.request('c', { job: '', origin: undefined, state: [], own: false, limit: 0 })
  expect(path).toBe('clusters/c/v1/runs?own=false&limit=0')
  expect(api.listRuns.request('c', { job: '' }).path).toBe('clusters/c/v1/runs')
})

it('repeats the parameter for a list', () => {
  expect(api.listRuns.request('c', { job: 'a&b', state: ['done', 'failed'] }).path).toBe('clusters/c/v1/runs?job=a%26b&state=done&state=failed')
})

it('sends header parameters, the JSON body and the options', async () => {
  const sent = respond('{"revision":7}')
  const { signal } = new AbortController()
  const input = { kind: 'job', name: 'a', 'If-Match': '"3"', 'If-None-Match': '', body: { spec: {} } }
  expect(await api.putDefinition('c', input, { signal, headers: { 'X-Confirm': 'c' } })).toEqual({ revision: 7 })
  const headers = { Accept: 'application/json', 'Content-Type': 'application/json', 'If-Match': '"3"', 'X-Confirm': 'c', 'X-Request-Key': expect.any(String), 'X-Finish-Request': 'true' }
  expect(sent).toEqual([{ url: '/api/clusters/c/v1/definitions/job/a', init: { method: 'PUT', body: '{"spec":{}}', headers, signal } }])
})

it('requires no input if no parameter is required', async () => {
  const sent = respond('{}')
  await api.status('c')
  expect(sent).toEqual([{ url: '/api/clusters/c/v1/status', init: { method: 'GET', headers: { Accept: 'application/json' } } }])
})

it('requires the input in its type if a parameter is required', () => {
  expectTypeOf<[string]>().toExtend<Parameters<typeof api.listJobs>>()
  expectTypeOf<[string]>().not.toExtend<Parameters<typeof api.showJob>>()
  expectTypeOf<[string, { to: number }]>().not.toExtend<Parameters<typeof api.diff>>()
  expectTypeOf<[string, { from: number }]>().toExtend<Parameters<typeof api.diff>>()
})

it('sends a binary body as it is', async () => {
  const sent = respond('{}')
  const body = new ArrayBuffer(3)
  await api.inspectBackup('c', { 'X-Passphrase': 'p', body })
  expect(sent[0]?.init.body).toBe(body)
  expect(sent[0]?.init.headers).toMatchObject({ 'Content-Type': 'application/octet-stream', 'X-Passphrase': 'p' })
})

it('reads a raw response in the selected format', async () => {
  respond('[1]', { 'X-Correlation-ID': 'id' })
  expect(await (await api.export('c', {}, { as: 'blob' })).text()).toBe('[1]')
  expect((await api.invoke('c', { name: 's' }, { as: 'answer' })).headers.get('X-Correlation-ID')).toBe('id')
  expect(await api.invoke('c', { name: 's' }, { as: 'json' })).toEqual([1])
})
