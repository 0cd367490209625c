import { renderToStaticMarkup } from 'react-dom/server'
import { expect, it } from 'vitest'
import type { FileChange, IntegrationDiff } from '../../api/types'
import { IntegrationChanges } from './IntegrationChanges'

const lines = (diff: IntegrationDiff, files?: FileChange[]) => renderToStaticMarkup(<IntegrationChanges diff={diff} files={files} />).split(/<li[^>]*>/).slice(1).map((one) => one.replaceAll(/<[^>]+>/g, ''))

it('names the changed parts, settings and fields', () => {
  const settings = [{ setting: 'sql.mode', op: 'update', before: 'insert', after: 'upsert' }, { setting: 'fields', field: 'qty', op: 'delete' }, { setting: 'when', op: 'create' }]
  expect(lines({ parts: [{ part: 'step', op: 'create', type: 'filter' }, { part: 'target', op: 'update', name: 'stock', type: 'sql', moved: true, settings }] })).toEqual([
    'Step (Filter) added', 'Target stock (Table) changed, moved', 'Write mode: Insert → Insert or update', 'Field qty removed', 'Condition added',
  ])
})

it('distinguishes an empty value from an empty input', () => {
  const part = (name: string, setting: string, after: string) => ({ part: name, op: 'update', settings: [{ setting, op: 'create', after }] })
  const got = lines({ parts: [part('source', 'on_empty', 'fail'), part('target', 'sql.on_empty', 'retain')] })
  expect([got[1], got[3]]).toEqual(['Without records: Fail the run', 'If a value is empty: Retain it, also for null'])
})

it('never calls manually changed code unchanged', () => {
  expect(lines({ parts: [], manual_code: true })).toEqual([expect.stringContaining('edited manually')])
  expect(lines({ parts: [] })).toEqual([expect.stringContaining('are the same')])
})

it('names the table of an added target', () => {
  const diff = ['@@ -9,1 +9,7 @@', ' targets:', '+  - name: table', '+    sql: {driver: sqlite, table: payments, mode: insert}', '+  - name: copy', '+    sql:', '+      table: "Pay 2"', '+  - name: log', '+    sql:', '@@ -30,1 +36,1 @@', '+      table: other'].join('\n')
  const parts = ['table', 'copy', 'log'].map((name) => ({ part: 'target', op: 'create', name, type: 'sql' }))
  expect(lines({ parts }, [{ path: 'integration.yaml', op: 'update', diff }])).toEqual(['Target (Table payments) added', 'Target copy (Table Pay 2) added', 'Target log (Table) added'])
})
