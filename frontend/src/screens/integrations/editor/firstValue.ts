// Lets a group have the first value of a field in which its records differ.
import type { IntegrationModel } from '../../../api/types'
import { type Draft, freeName, put } from './draft'
import { addedNames } from './responses'

/** Adds the total, which the parts after the group then read instead of the field. */
export function withFirstValue(draft: Draft, group: number, path: string): Draft {
  const used = ['meta', 'rows', ...addedNames(draft.model)]
  const name = freeName(['first', ...path.match(/[A-Za-z\d]+/g) ?? []].join('_'), (one) => used.includes(one), '')
  const totals = [...draft.model.steps?.[group]?.group?.totals ?? [], { name, op: 'first', from: path }]
  return put({ ...draft, renames: [...draft.renames, { from: path, to: `$${name}`, afterGroup: group }] }, ['model', 'steps', group, 'group', 'totals'], totals)
}

/** Limits a rename of the whole model to the parts after a group, and there to the paths outside $rows. */
export function renamedAfterGroup(model: IntegrationModel, renamed: IntegrationModel, group: number, { from, to }: { from: string; to: string }): IntegrationModel {
  const inRows = (path: string) => JSON.stringify(`$rows[].${path}`).slice(1, -1)
  const { steps = [], targets } = JSON.parse(JSON.stringify(renamed).replaceAll(inRows(to), () => inRows(from))) as IntegrationModel
  return { ...model, steps: [...model.steps?.slice(0, group + 1) ?? [], ...steps.slice(group + 1)], targets }
}
