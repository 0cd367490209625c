import { afterEach, expect, it, vi } from 'vitest'
import type { Cluster, IntegrationModel } from '../../../api/types'
import { hasUnsaved } from '../../../shared/ui/unsaved'
import { type Draft, editDraft, getDraft, newDraft, put, restoreDraft, setDraft } from './draft'
import { problemsOfDraft } from './problems'
import { listStored, newDraftId } from './stored'

const cluster = { id: 'c', signed_in_as: 'ann' } as Cluster
const id = newDraftId(cluster, 'a')
const contentOf = (store: Storage) => Object.keys(store).map((key) => store.getItem(key)).join()
const everything = () => contentOf(localStorage) + contentOf(sessionStorage)
const plain: IntegrationModel = { version: 1, name: 'orders', source: {}, targets: [{ name: 'db', fields: [{ to: 'id', value: { from: 'id' } }] }] }

function edit(draft: Draft): void {
  setDraft(id, draft)
  editDraft(id, (now) => now)
}

/** Leaves only what is in some stores. */
function retainOnly(...stores: Storage[]): void {
  const stored = stores.flatMap((store) => Object.keys(store).map((key) => [store, key, store.getItem(key) ?? ''] as const))
  setDraft(id, undefined)
  for (const [store, key, value] of stored) store.setItem(key, value)
}

const restart = () => retainOnly(localStorage)
const reload = () => retainOnly(localStorage, sessionStorage)
const withConstant = (constant: string) => put(plain, ['targets', 0, 'fields', 0, 'value'], { constant })

afterEach(() => {
  vi.unstubAllGlobals()
  setDraft(id, undefined)
})

it('stores no sample, no value from it and no secret, and demands the missing values', () => {
  const model: IntegrationModel = {
    ...plain, sample: '[{"id":"PRIVATE"}]',
    source: { job: { payload: { pin: 'PRIVATE' } }, request: { connection: 'api', params: { code: { constant: 'PRIVATE' } } } },
    steps: [{ filter: { any: [{ field: 'id', is: 'eq', value: 'PRIVATE' }, { field: 'id', is: 'in', values: ['PRIVATE'] }] } }],
    targets: [{ name: 'db', example: '{"id":"PRIVATE"}', fields: [{ to: 'id', value: { from: 'id', default: 'PRIVATE' } }, { to: 'auth', value: { template: 'Bearer PRIVATE-1234' } }] }],
  }
  edit({
    ...newDraft(model, [{ kind: 'outgoing', name: 'api', spec: { url: 'https://ann:PRIVATE@example.com', password: 'PRIVATE' } }]),
    sample: { name: 'PRIVATE.csv', content: 'PRIVATE' },
    analysis: { model, records: 'PRIVATE', questions: [], lists: [], added: [], removed: [] },
    preview: { problems: [], stages: [], files: { 'a.test.ts': 'PRIVATE' } },
    records: { list: 'items', error: 'PRIVATE' },
  })
  expect(everything()).toContain('orders')
  expect(everything()).not.toContain('PRIVATE')
  expect(hasUnsaved()).toBe(true)
  restart()
  restoreDraft(id)
  expect(problemsOfDraft(getDraft(id) as Draft).map((one) => one.at)).toEqual([
    'source.job.payload', 'source.request.params.code.constant', 'steps.0.filter.any.0.value', 'steps.0.filter.any.1.values.0',
    'targets.0.fields.0.value.default', 'targets.0.fields.1.value.template',
  ])
})

it('retains typed values across a reload, unless their field is a secret', () => {
  const fields = [{ to: 'currency', value: { constant: 'EUR' } }, { to: 'origin', value: { from: 'shop', default: 'Web shop' } }, { to: 'json.api_key', value: { constant: 'PRIVATE' } }]
  const model = { ...plain, targets: [{ name: 'api', fields }] }
  edit({ ...newDraft(model, []), analysis: { model, records: '[{"currency":"EUR"}]', questions: [], lists: [], added: [], removed: [] } })
  reload()
  restoreDraft(id)
  expect(getDraft(id)?.model.targets[0]?.fields).toEqual([fields[0], fields[1], { to: 'json.api_key', value: { constant: '•••' } }])
})

it('stores a typed value only for the session, whatever its field is called', () => {
  edit(newDraft(withConstant('PRIVATE'), []))
  expect(contentOf(localStorage)).not.toContain('PRIVATE')
  expect(hasUnsaved()).toBe(true)
  restart()
  expect(everything()).not.toContain('PRIVATE')
  restoreDraft(id)
  expect(problemsOfDraft(getDraft(id) as Draft).map((one) => one.at)).toEqual(['targets.0.fields.0.value.constant'])
})

it('prefers the later draft of another window to its own typed values', () => {
  edit(newDraft(withConstant('EUR'), []))
  const key = `signalbox.integration.${id}`
  localStorage.setItem(key, JSON.stringify({ ...JSON.parse(localStorage.getItem(key) ?? '') as object, model: plain, at: '2999-01-01T00:00:00.000Z' }))
  reload()
  restoreDraft(id)
  expect(getDraft(id)?.model.targets).toEqual(plain.targets)
})

it('lists a draft for its user only, until it is discarded', () => {
  setDraft(id, newDraft(plain, []))
  expect(listStored(cluster)).toEqual([])
  editDraft(id, (now) => now)
  expect(hasUnsaved()).toBe(false)
  expect(listStored(cluster)).toMatchObject([{ id, name: 'orders', isNew: true, query: { draft: 'a' } }])
  expect(listStored({ ...cluster, signed_in_as: 'an' })).toEqual([])
  setDraft(id, undefined)
  expect(listStored(cluster)).toEqual([])
})

it('retains the base, values and sample of a saved integration', () => {
  const model = put({ ...plain, sample: '["PRIVATE"]' }, ['targets', 0, 'fields', 0, 'value'], { constant: 'EUR' })
  edit(newDraft(model, [], { model, base: 'v1', edited: [] }))
  expect(everything()).not.toContain('PRIVATE')
  restart()
  restoreDraft(id, { model: { ...model, name: 'later' }, base: 'v2', edited: [] })
  expect(getDraft(id)).toMatchObject({ model, opened: { base: 'v1', model }, lacksOriginal: false })
})

it('asks before closing if the store is full', () => {
  vi.stubGlobal('localStorage', { removeItem: () => undefined, setItem: () => { throw new Error('quota') } })
  edit(newDraft(plain, []))
  expect(hasUnsaved()).toBe(true)
})

it('restores a model in which the server has omitted the empty steps', () => {
  edit({ ...newDraft(plain, []), model: plain })
  restart()
  expect(listStored(cluster).map((one) => one.name)).toEqual(['orders'])
  restoreDraft(id)
  expect(getDraft(id)?.model).toEqual({ ...plain, steps: [] })
})
