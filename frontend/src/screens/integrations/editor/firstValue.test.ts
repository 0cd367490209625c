import { expect, it } from 'vitest'
import type { IntegrationModel } from '../../../api/types'
import { newDraft } from './draft'
import { renamedAfterGroup, withFirstValue } from './firstValue'

const modelOf = (before: string, after: string, inRows: string) => ({
  source: { fields: [{ path: before }] },
  steps: [{ filter: { field: before } }, { group: { by: ['no'], totals: [{ name: 'first_depot', op: 'first', from: before }] } }, { filter: { field: after } }],
  targets: [{ file: { name: `{${after}}.json` }, fields: [{ to: 'lines[].depot', value: { from: `$rows[].${inRows}` } }] }],
}) as IntegrationModel

it('the total gets a valid name that is not in use', () => {
  const draft = newDraft(modelOf('depot', 'depot', 'depot'), [])
  expect(withFirstValue(draft, 1, 'depot').renames).toEqual([{ from: 'depot', to: '$first_depot2', afterGroup: 1 }])
  expect(withFirstValue(draft, 1, 'ship to.zip').model.steps?.[1]?.group?.totals?.[1]).toEqual({ name: 'first_ship_to_zip', op: 'first', from: 'ship to.zip' })
})

it('only the parts after the group read the total, and only outside $rows', () => {
  const [from, to] = ['depot', '$first_depot']
  expect(renamedAfterGroup(modelOf(from, from, from), modelOf(to, to, to), 1, { from, to })).toEqual(modelOf(from, to, from))
})
