import { getAt, setAt } from '../../../api/pointer'
import type { Kind } from '../../../api/types'

/** Whether the cluster's release has a field. */
export const hasField = (kind: Kind, ...at: string[]): boolean => getAt(kind.schema, at.flatMap((name) => ['properties', name])) !== undefined

export const isDevice = (type: unknown): type is 'modbus' | 'opcua' => type === 'modbus' || type === 'opcua'

/** Adds the settings that new Modbus connections get instead of the defaults, if all members support them. */
export function withProposed(kind: Kind, spec: unknown): unknown {
  const supported = (at: string[]) => hasField(kind, ...at) && getAt(kind.schema, ['x-unsupported', at.join('.')]) !== true
  const propose = (at: string[], value: string) => (supported(at) && getAt(spec, at) === undefined ? setAt(spec, at, value) : spec)
  return getAt(spec, ['type']) === 'modbus' ? propose(['modbus', 'response_timeout'], '1s') : spec
}
