// Shows the paths of a model, such as lines[].sku.
import type { IntegrationSourceField } from '../../../api/types'
import { optionalText, t } from '../../../text'

/** Names the status or the Location header of a response. */
function transportLabel(path: string): string | undefined {
  const [, response, name] = /^(.*\$[^.]+)\.\$(status|location|location_id)$/.exec(path) ?? []
  const label = name && optionalText(`builder.response.field.${name}`)
  return label ? `${response}: ${label}` : undefined
}

/** Names the position of an element. */
const indexLabel = (path: string): string | undefined => (path.endsWith('[].$index') ? `${plainLabel(path.slice(0, -7))}: ${t('builder.list.index')}` : undefined)

const plainLabel = (path: string): string => path.replace(/\\(.)/g, '$1')

export const pathLabel = (path: string): string =>
  (path.startsWith('$meta.') && optionalText(`builder.meta.${path.slice(6)}`)) || transportLabel(path) || indexLabel(path) || plainLabel(path)

export const pathOptions = (paths: readonly (string | undefined)[]): { value: string; label: string }[] =>
  [...new Set(paths)].flatMap((path) => (path ? [{ value: path, label: pathLabel(path) }] : []))

/** The path of a single name. */
export const escapeName = (name: string): string => name.replace(/[\\.{}|]|\[\]/g, '\\$&')

/** The paths of all elements and lists that contain a field, and the field's own. */
export function prefixesOf(fields: readonly IntegrationSourceField[]): string[] {
  return [...new Set(fields.flatMap(({ path }) => [...path.matchAll(/(?:\\.|[^\\.])+/g)].map((name) => path.slice(0, name.index + name[0].length))))]
}

export const listsOf = (fields: readonly IntegrationSourceField[]): string[] => prefixesOf(fields).filter((path) => /(^|[^\\])\[\]$/.test(path))
