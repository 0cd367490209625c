// Derives an HTTP target from an operation of an OpenAPI document.
import type { ClientField, ClientOperation } from '../../../api/types'
import { t } from '../../../text'
import { type Column, isNumber, type Path, type Target, type ValueType } from './model'

/** The mapper sends data, and writes only JSON bodies. */
export const isMappable = ({ method, media_type: type }: ClientOperation) =>
  ['POST', 'PUT', 'PATCH', 'DELETE'].includes(method) && (!type || /[/+]json\s*(;|$)/i.test(type))

const groups: Record<string, string> = { path: 'params', body: 'json' }

/** Optional parameters are not offered, and the service sets the Idempotency-Key itself. */
const isOffered = ({ path: [group, name], required }: ClientField) =>
  group === 'body' || (required === true && !(group === 'headers' && String(name).toLowerCase() === 'idempotency-key'))

function columnOf(field: ClientField): Column {
  const [group = '', ...rest] = field.path as Path
  const type = field.type as ValueType
  const required = field.required === true
  return {
    target: [groups[group] ?? group, ...rest], type, quoted: group !== 'body' || (!isNumber(type) && type !== 'boolean'), required, needed: required,
    declared: field.values?.join(' | ') ?? '', ...(field.max_length !== undefined && { maxLength: field.max_length }),
  }
}

export function targetOf({ function: id, method, path, media_type: mediaType = '' }: ClientOperation, fields: readonly ClientField[]): Target {
  const columns = fields.filter(isOffered).map(columnOf)
  if (columns.length === 0) throw new Error(t('mapper.openapi.noFields'))
  return { kind: 'http', method, path, example: '', operation: { id, mediaType, columns } }
}
