import { afterEach, expect, it } from 'vitest'
import type { IntegrationModel } from '../../../api/types'
import { withChosen } from './Connection'
import { nameFor, withScheduleZone } from './defaults'
import { editDraft, getDraft, newDraft, put, setDraft } from './draft'
import { listsOf } from './paths'
import { sync } from './sync'

const model: IntegrationModel = { version: 1, name: 'a', source: { fields: [{ path: 'sku' }] }, targets: [{ name: 'table', sql: { driver: 'sqlite', table: 'a', mode: 'insert' } }] }

/** Proposes an upsert with a column for each field of the source. */
function server<T>(_action: string, body: object): Promise<T> {
  const sent = (body as { model: IntegrationModel }).model
  const fields = sent.source.fields?.map(({ path }) => ({ to: path, value: { from: path } }))
  return Promise.resolve({ model: put(put(sent, ['targets', 0, 'fields'], fields), ['targets', 0, 'sql', 'mode'], 'upsert') } as T)
}

const set = (at: (string | number)[], value: unknown) => editDraft('test', (draft) => put(draft, ['model', ...at], value))
const target = () => getDraft('test')?.model.targets[0]
const columns = () => target()?.fields?.map((one) => one.to)

afterEach(() => setDraft('test', undefined))

it('drops a response that predates a change', async () => {
  setDraft('test', newDraft(model, []))
  await sync('test', (action, body) => {
    set(['targets', 0, 'name'], 'typed')
    return server(action, body)
  })
  expect([target()?.name, columns()]).toEqual(['typed', undefined])
})

it('follows the source until the user changes a field, and retains the chosen mode', async () => {
  setDraft('test', newDraft(model, []))
  await sync('test', server)
  set(['targets', 0, 'sql', 'mode'], 'insert')
  set(['source', 'fields', 1], { path: 'qty' })
  await sync('test', server)
  expect([columns(), target()?.sql?.mode]).toEqual([['sku', 'qty'], 'insert'])
  set(['targets', 0, 'fields', 0], undefined)
  set(['source', 'fields', 2], { path: 'unit' })
  await sync('test', server)
  expect(columns()).toEqual(['qty'])
})

it('retains a mode that was chosen before the first proposal', async () => {
  setDraft('test', put(newDraft(put(model, ['targets', 0, 'sql', 'mode'], 'update'), []), ['targets', 0, 'modeChosenEarly'], true))
  await sync('test', server)
  expect([columns(), target()?.sql?.mode]).toEqual([['sku'], 'update'])
  set(['source', 'fields', 1], { path: 'qty' })
  await sync('test', server)
  expect([columns(), target()?.sql?.mode]).toEqual([['sku', 'qty'], 'update'])
})

it('does not change a saved integration by opening it', async () => {
  const saved = put(model, ['targets', 0, 'fields'], [{ to: 'code', value: { from: 'sku' } }])
  setDraft('test', newDraft(saved, [], { model: saved, base: '1', edited: [] }))
  await sync('test', server)
  expect(target()).toEqual(saved.targets[0])
})

it('finds lists, but not escaped brackets or dots', () => {
  expect(listsOf([{ path: 'a\\.b[].c[].d' }, { path: 'e\\[].f' }])).toEqual(['a\\.b[]', 'a\\.b[].c[]'])
})

it('proposes the key of a table as business key, until the user chooses', async () => {
  setDraft('test', newDraft(put(model, ['targets', 0, 'sql', 'key'], ['sku']), []))
  await sync('test', server)
  expect(getDraft('test')?.model.keys).toEqual({ sku: 'sku' })
  editDraft('test', (draft) => put({ ...draft, keysChosen: true }, ['model', 'keys'], {}))
  await sync('test', server)
  expect(getDraft('test')?.model.keys).toEqual({})
})

it('names the file of a group after all its fields', async () => {
  const file = { name: '{$meta.stem}-{$meta.line}.csv', format: 'csv', per: 'record' }
  setDraft('test', newDraft({ ...model, steps: [{ group: { by: ['sku'] } }], targets: [{ name: 'file', file }] }, []))
  await sync('test', server)
  set(['steps', 0, 'group', 'by', 1], 'unit')
  await sync('test', server)
  expect(target()?.file?.name).toBe('{$meta.stem}-{sku}-{unit}.csv')
})

it('gives the file of each record its own name', () => {
  const unique = nameFor('record', 'a-{$meta.run}.csv.pgp')
  expect([unique, nameFor('run', unique), nameFor('record', '{sku}.csv')]).toEqual(['a-{$meta.run}-{$meta.line}.csv.pgp', 'a-{$meta.run}.csv.pgp', '{sku}.csv'])
})

it('changes the zone of the source with that of the schedule, unless they differ', () => {
  const zoneAfter = (zone: string) => withScheduleZone({ ...model, source: { zone, job: { zone: 'UTC' } } }, 'Europe/Athens').source.zone
  expect([zoneAfter('UTC'), zoneAfter('Asia/Tokyo')]).toEqual(['Europe/Athens', 'Asia/Tokyo'])
})

it('moves the later tables of a new database to the chosen one', () => {
  const targets = ['header', 'lines'].map((name) => ({ name, connection: 'a.db', sql: { driver: 'sqlite', table: name, mode: 'insert' } }))
  const draft = newDraft({ ...model, targets }, [{ kind: 'outgoing', name: 'a.db', spec: {} }])
  expect(withChosen(draft, ['model', 'targets', 0, 'connection'], 'pg').model.targets.map((one) => one.connection)).toEqual(['pg', 'pg'])
})

it('proposes the key of the step changed, but not again after the user has removed it', async () => {
  const proposing = <T>(action: string, body: object): Promise<T> =>
    ('step' in body ? Promise.resolve({ model: put(model, ['steps'], [{ changed: { key: ['sku'] } }]) } as T) : server(action, body))
  const key = () => getDraft('test')?.model.steps?.[0]?.changed?.key
  setDraft('test', newDraft({ ...model, steps: [{ changed: {} }] }, []))
  await sync('test', proposing)
  expect(key()).toEqual(['sku'])
  set(['steps', 0, 'changed', 'key'], [])
  await sync('test', proposing)
  expect(key()).toEqual([])
})

it('replaces the steps that a sample proposed, and retains a changed one with its part', async () => {
  const proposing = (...names: string[]) => <T>(action: string, body: object): Promise<T> => {
    const { model: sent, steps: isWanted } = body as { model: IntegrationModel; steps?: boolean }
    if (action !== 'analyze') return server(action, body)
    const inserted = isWanted ? names.map((name) => ({ name, list: { from: 'NAD[]' } })) : []
    return Promise.resolve({ model: { ...sent, source: model.source, steps: [...inserted, ...sent.steps ?? []] }, added: [] } as T)
  }
  const upload = async (...names: string[]) => {
    editDraft('test', (draft) => ({ ...draft, sample: { content: 'YQ==' }, newSample: true }))
    await sync('test', proposing(...names))
    return getDraft('test')?.model.steps?.map((step) => step.name)
  }
  setDraft('test', newDraft(model, []))
  expect(await upload('buyer', 'supplier')).toEqual(['buyer', 'supplier'])
  const changed = getDraft('test')?.steps[1]?.id
  set(['steps', 1, 'list', 'pick'], 'first')
  expect(await upload('ship_to', 'bill_to')).toEqual(['ship_to', 'bill_to', 'supplier'])
  expect(getDraft('test')?.steps.map((part) => part.id === changed)).toEqual([false, false, true])
  set(['targets', 0, 'fields', 0, 'to'], 'mapped')
  expect(await upload('payee')).toEqual(['ship_to', 'bill_to', 'supplier'])
})
