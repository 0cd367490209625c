import { afterEach, expect, it, vi } from 'vitest'
import type { IntegrationModel, IntegrationRebased } from '../../../api/types'
import { carry } from './carry'
import { editDraft, getDraft, newDraft, put, setDraft } from './draft'

const model: IntegrationModel = { version: 1, name: 'orders', source: {}, steps: [], targets: [{ name: 'api' }] }
const merged: IntegrationModel = { ...model, doc: 'mine', targets: [{ name: 'new' }, { name: 'api' }] }
const conflict = { id: 'doc', part: 'settings', setting: 'doc' }

function respond(rebased: IntegrationRebased): void {
  vi.stubGlobal('fetch', () => Promise.resolve(Response.json(rebased)))
  setDraft('carry', newDraft(model, [], { model, base: 'a', edited: [] }))
  editDraft('carry', (now) => put(put(now, ['model', 'doc'], 'mine'), ['targets', 0, 'document'], { name: 'api.yaml', text: '' }))
}

afterEach(() => {
  setDraft('carry', undefined)
  vi.unstubAllGlobals()
})

it('gives a draft the current base, and each target its uploads', async () => {
  respond({ model: merged, opened: { model, base: 'b', edited: [] }, conflicts: [] })
  expect(await carry('north', 'carry')).toEqual([])
  expect(getDraft('carry')).toMatchObject({ model: merged, opened: { base: 'b' }, targets: [{}, { document: { name: 'api.yaml' } }] })
})

it('leaves a draft unchanged until its conflicts are decided', async () => {
  respond({ model: merged, opened: { model, base: 'b', edited: [] }, conflicts: [conflict] })
  expect(await carry('north', 'carry')).toEqual([conflict])
  expect(getDraft('carry')).toMatchObject({ opened: { base: 'a' }, version: 1 })
})

it('makes the draft of a deleted integration a new one', async () => {
  const definitions = [{ kind: 'outgoing', name: 'orders.api', spec: {} }]
  respond({ model, conflicts: [], definitions })
  await carry('north', 'carry')
  expect(getDraft('carry')).toMatchObject({ opened: undefined, definitions })
})
