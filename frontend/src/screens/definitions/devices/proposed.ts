import { getAt, setAt } from '../../../api/pointer'

export const isDevice = (type: unknown): type is 'modbus' | 'opcua' => type === 'modbus' || type === 'opcua'

/** Adds the settings that new Modbus connections get instead of the defaults. */
export function withProposed(spec: unknown): unknown {
  const timeout = ['modbus', 'response_timeout']
  return getAt(spec, ['type']) === 'modbus' && getAt(spec, timeout) === undefined ? setAt(spec, timeout, '1s') : spec
}
