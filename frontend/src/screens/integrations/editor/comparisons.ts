// Applies the server's proposals to a comparison while the user edits it.
import type { IntegrationCondition, IntegrationSourceField } from '../../../api/types'

type Proposals = Readonly<Record<string, IntegrationCondition | undefined>>

export const isOrdering = ({ is = '' }: IntegrationCondition): boolean => ['less', 'at_most', 'greater', 'at_least'].includes(is)

export const isMatch = ({ is = '' }: IntegrationCondition): boolean => is.endsWith('matches')

/** Reports whether the values are compared as text, so that their case matters. */
export function comparesText(condition: IntegrationCondition, fields: readonly IntegrationSourceField[]): boolean {
  const { field, is = '', type } = condition
  if (!field || is.endsWith('empty')) return false
  return /contains|_with|matches/.test(is) || (type || fields.find((one) => one.path === field)?.type || 'text') === 'text'
}

/** Only text fields have a proposal. If either field has another type, that one applies. */
function proposedType(condition: IntegrationCondition, proposals: Proposals): string | undefined {
  const types = [condition.field, condition.other].flatMap((path) => (path ? [proposals[path]?.type] : []))
  if (!isOrdering(condition) || types.includes(undefined)) return undefined
  return types.find((type) => type !== 'text') ?? types[0]
}

/** Returns `next` with the proposed type and case. The user's own choices last until the field changes. */
export function withProposals(previous: IntegrationCondition, next: IntegrationCondition, proposals: Proposals, fields: readonly IntegrationSourceField[]): IntegrationCondition {
  const { type: chosenType, ignore_case: chosenCase, ...rest } = next
  const sameField = previous.field === next.field
  const hasOwnType = sameField && (chosenType !== previous.type || (chosenType !== undefined && chosenType !== proposedType(previous, proposals)))
  const type = hasOwnType ? chosenType : proposedType(next, proposals)
  const typed = { ...rest, ...(type && { type }) }
  const ignoresCase = sameField && comparesText(previous, fields) ? chosenCase : proposals[next.field ?? '']?.ignore_case
  return { ...typed, ...(ignoresCase && comparesText(typed, fields) && { ignore_case: true }) }
}
