// Decides which fields a form shows, and which it folds.
import { getAt, isObject, type Path, pointerOf } from '../../api/pointer'
import { same } from '../values/diff'
import type { FormContext } from './context'
import { labelOf } from './labels'
import { applies, type Field } from './model'

/** The fields of an object and its place in the spec. */
export interface Level {
  fields: readonly Field[]
  at: Path
}

export interface Placed {
  field: Field
  at: Path
  /** The fields of the enclosing objects, the nearest first. */
  scope: readonly (readonly Field[])[]
  /** The visible fields of a group. */
  inner?: Placed[]
  /** The sibling whose value decides whether the field applies. */
  chooser?: Field | undefined
  /** The choice that makes the field irrelevant. It is shown anyway, because it has a value or an error. */
  unusedWith?: Record<'title' | 'value', string>
}

type Form = Pick<FormContext, 'spec' | 'stored' | 'faults' | 'warnings'>

const isEmpty = (value: unknown): boolean => value === undefined || (isObject(value) && Object.values(value).every(isEmpty))

/** Whether a field, or one inside it, has an error or a warning. */
export function hasFault({ faults, warnings }: Pick<Form, 'faults' | 'warnings'>, at: Path): boolean {
  const pointer = pointerOf(at)
  return [...faults.keys(), ...warnings?.keys() ?? []].some((one) => one === pointer || one.startsWith(pointer + '/'))
}

export function isCustomized(spec: unknown, { field, at, inner }: Placed): boolean {
  const value = getAt(spec, at)
  return inner ? inner.some((one) => isCustomized(spec, one)) : !field.summarized && !isEmpty(value) && !same(value, field.default)
}

export const isRequired = ({ field, unusedWith }: Placed): boolean => field.required || (field.requiredIfUsed === true && !unusedWith)

export const isAdvanced = ({ field, inner }: Placed): boolean => field.advanced === true || (inner !== undefined && inner.length > 0 && inner.every(isAdvanced))

/** The visible fields of an object. `outer` has the enclosing objects, the nearest first. */
export function visibleFields(form: Form, level: Level, outer: readonly Level[] = []): Placed[] {
  const scope = [level, ...outer]
  return level.fields.flatMap((declared) => {
    const field = withDefaultFor(declared, getAt(form.spec, level.at))
    const at = [...level.at, field.name]
    if (!applies(field, level.fields, getAt(form.spec, level.at))) return []
    const unusedWith = excludedBy(field, scope, form.spec)
    if (unusedWith && isEmpty(getAt(form.spec, at)) && isEmpty(getAt(form.stored, at)) && !hasFault(form, at)) return []
    return [{ field, at, scope: scope.map((one) => one.fields), chooser: level.fields.find((one) => one.name === field.when?.field), ...(unusedWith && { unusedWith }), ...(field.fields && { inner: visibleFields(form, { fields: field.fields, at }, scope) }) }]
  })
}

/** The field with the default that it has in an object. */
function withDefaultFor(field: Field, object: unknown): Field {
  const { defaultIf } = field
  return defaultIf?.in.includes(String(getAt(object, [defaultIf.field]))) ? { ...field, default: defaultIf.default } : field
}

function excludedBy({ show }: Field, scope: readonly Level[], spec: unknown): Placed['unusedWith'] {
  const level = show && scope.find(({ fields }) => fields.some((one) => one.name === show.field))
  const chooser = level?.fields.find((one) => one.name === show?.field)
  if (!show || !level || !chooser || !applies(chooser, level.fields, getAt(spec, level.at))) return undefined
  const value = String(getAt(spec, [...level.at, chooser.name]) ?? chooser.default)
  return show.in.includes(value) === show.not ? { title: chooser.title, value: labelOf(chooser, value) } : undefined
}

/** The fields whose title or name contains the search text, and those with an error. */
export function matching(form: Form, all: readonly Placed[], search: string): Placed[] {
  return all.flatMap((one) => {
    if (`${one.field.title}\n${one.field.name}\n${one.field.oneOf ?? ''}`.toLowerCase().includes(search)) return [one]
    const inner = one.inner && matching(form, one.inner, search)
    return inner?.length || hasFault(form, one.at) ? [{ ...one, ...(inner && { inner }) }] : []
  })
}
