import { expect, test } from 'vitest'
import type { IntegrationModel, IntegrationTarget } from '../../../api/types'
import { newDraft } from './draft'
import { parametersOf, replyPath, withLastTargetPlaced } from './replies'

const modelOf = (...targets: IntegrationTarget[]): IntegrationModel => ({ version: 1, name: 'api', source: { channel: { path: '/a/{id}', async: true } }, targets })
const missing = { name: 'missing', when: { field: '$meta.query.state', is: 'empty' }, reply: { status: 404 } }
const found = { name: 'found', reply: {} }

test.each([
  [{ name: 'table' }, ['table', 'missing', 'found']],
  [{ name: 'other', reply: {} }, ['missing', 'other', 'found']],
])('the new target %j leaves the last reply in its place', (added, names) => {
  const draft = newDraft(modelOf(missing, found, added), [])
  const placed = withLastTargetPlaced(draft)
  expect(placed.model.targets.map((one) => one.name)).toEqual(names)
  expect(placed.targets[names.indexOf(added.name)]).toBe(draft.targets[2])
})

test('the caller waits for a new reply', () => {
  expect(withLastTargetPlaced(newDraft(modelOf(found), [])).model.source.channel).toEqual({ path: '/a/{id}' })
})

test('a new field stays in the body of its reply', () => {
  expect([replyPath('id', []), replyPath('id', ['headers.A', 'xml.order.no']), replyPath('headers.Location', []), replyPath('textual', [])])
    .toEqual(['json.id', 'xml.order.id', 'headers.Location', 'json.textual'])
})

test('a preview asks for the parameters of the path, and those of the query that are used', () => {
  expect(parametersOf(modelOf(missing, found))).toEqual([['params', 'id'], ['query', 'state']])
})
