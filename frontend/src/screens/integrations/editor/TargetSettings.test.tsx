import { MantineProvider } from '@mantine/core'
import { flushSync } from 'react-dom'
import { createRoot } from 'react-dom/client'
import { expect, it } from 'vitest'
import type { Path } from '../../../api/pointer'
import { type Editing, EditingContext } from './context'
import { newDraft, newPart, put } from './draft'
import { TableSettings } from './TargetSettings'

it('withdraws the consent to add columns when the table gets another name', () => {
  const sql = { driver: 'sqlite', table: 'orders', mode: 'insert', create: true }
  const target = { name: 'db', connection: 'db', sql, fields: [{ to: 'note', add_column: true }] }
  const draft = newDraft({ version: 1, name: 'orders', source: {}, targets: [target] }, [])
  let { model } = draft
  const editing = { draft, problems: [], set: (at: Path, value: unknown) => { model = put(model, at, value) } } as unknown as Editing
  const page = document.createElement('div')
  const root = createRoot(page)
  flushSync(() => root.render(<MantineProvider><EditingContext value={editing}><TableSettings index={0} target={target} part={newPart()} sql={sql} /></EditingContext></MantineProvider>))
  const input = page.querySelector('input')
  Reflect.set(HTMLInputElement.prototype, 'value', 'customers', input) // React ignores a value that is set on the element
  input?.dispatchEvent(new Event('input', { bubbles: true }))
  root.unmount()
  expect(model.targets).toEqual([{ ...target, sql: { ...sql, table: 'customers' }, fields: [{ to: 'note' }] }])
})
