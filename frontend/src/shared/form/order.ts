// Orders the fields of a definition by the user's task: the type, what is required, and then the rest.
import type { Placed } from './layout'
import type { Field } from './model'

const ranks = { type: 0, required: 2, optional: 5, last: 9 }

/** Whether a field is the type of its definition, which decides what else the form shows. */
export const isType = (field: Field): boolean => field.rank === ranks.type

/** Gives a rank to each field of a kind that has none in the schema. */
export function withRanks(fields: readonly Field[], top = true): Field[] {
  const rankOf = (field: Field): number => {
    const isChooser = fields.some((other) => other.when?.field === field.name || other.show?.field === field.name)
    if (top && isChooser && field === fields[0]) return ranks.type
    if (top && ['enabled', 'description'].includes(field.name)) return ranks.last
    return field.required || isChooser || field.oneOf !== undefined ? ranks.required : ranks.optional
  }
  return fields.map((field) => ({ ...field, rank: field.rank ?? rankOf(field), ...(field.fields && { fields: withRanks(field.fields, false) }) }))
}

/** A group has the rank of its first field, but does not precede the required fields around it. */
function rankOf({ field, inner }: Placed): number {
  const own = field.rank ?? ranks.optional
  return inner ? Math.max(ranks.required, Math.min(own, ...inner.filter((one) => !one.field.advanced).map(rankOf))) : own
}

/** The rows of a form. Fields of equal rank retain their order, and so do those that share a row. */
export function rowsOf(all: readonly Placed[]): Placed[][] {
  const hasPartner = ({ field }: Placed) => all.some((other) => other.field.name === field.beside)
  return all
    .filter((one) => !hasPartner(one))
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .map((one) => all.filter((other) => other === one || other.field.beside === one.field.name))
}
