import { renderToStaticMarkup } from 'react-dom/server'
import { expect, it } from 'vitest'
import type { IntegrationDiff } from '../../api/types'
import { IntegrationChanges } from './IntegrationChanges'

const lines = (diff: IntegrationDiff) => renderToStaticMarkup(<IntegrationChanges diff={diff} />).split(/<li[^>]*>/).slice(1).map((one) => one.replaceAll(/<[^>]+>/g, ''))

it('names the changed parts, settings and fields', () => {
  const settings = [{ setting: 'sql.mode', op: 'update', before: 'insert', after: 'upsert' }, { setting: 'fields', field: 'qty', op: 'delete' }, { setting: 'when', op: 'create' }]
  expect(lines({ parts: [{ part: 'step', op: 'create', type: 'filter' }, { part: 'target', op: 'update', name: 'stock', type: 'sql', moved: true, settings }] })).toEqual([
    'Step (Filter) added', 'Target stock (Table) changed, moved', 'Write mode: insert → upsert', 'Field qty removed', 'Condition added',
  ])
})

it('never calls manually changed code unchanged', () => {
  expect(lines({ parts: [], manual_code: true })).toEqual([expect.stringContaining('edited manually')])
  expect(lines({ parts: [] })).toEqual([expect.stringContaining('are the same')])
})
