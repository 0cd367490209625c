import { expect, it, onTestFinished, vi } from 'vitest'
import type { IntegrationModel, IntegrationOpened } from '../../../api/types'
import { editDraft, getDraft, newDraft, put, setDraft } from './draft'
import { enableSamplesOf } from './enableSamples'

const model = { name: 'orders', source: { channel: { path: '/orders' } }, steps: [], targets: [] } as unknown as IntegrationModel
const opened = (base: string, of: IntegrationModel) => ({ base, model: of, edited: [] }) as unknown as IntegrationOpened
const sampled = put(model, ['source', 'channel', 'messages', 'samples'], 200)

it.each([
  ['follows the setting', opened('a', model), opened('b', sampled), 'b', { samples: 200 }],
  ['still conflicts with an earlier change', opened('other', model), opened('b', sampled), 'a', undefined],
  ['still conflicts with a simultaneous change', opened('a', model), opened('b', put(sampled, ['on_invalid'], 'fail')), 'a', undefined],
])('a draft %s', async (_, before, after, base, messages) => {
  const versions = [before, after]
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(Response.json(url.endsWith('/model') ? versions.shift() : { version: 1, spec: {} })))
  onTestFinished(() => {
    setDraft('samples', undefined)
    vi.unstubAllGlobals()
  })
  setDraft('samples', newDraft(model, [], opened('a', model)))
  editDraft('samples', (now) => put(now, ['model', 'source', 'channel', 'path'], '/edited'))
  await enableSamplesOf('orders', 'samples')('north', 'orders')
  const draft = getDraft('samples')
  expect([draft?.opened?.base, draft?.model.source.channel]).toEqual([base, { path: '/edited', messages }])
})
