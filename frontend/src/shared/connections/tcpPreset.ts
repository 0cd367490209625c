import { getAt, setAt } from '../../api/pointer'
import type { Kind } from '../../api/types'

/** Adds the safe settings to a new connection whose type has just become TCP, if the cluster's release has them. */
export function withTcpPreset(kind: Kind, before: unknown, spec: unknown): unknown {
  const chosen = getAt(spec, ['type']) === 'tcp' && getAt(before, ['type']) !== 'tcp' && getAt(spec, ['tcp']) === undefined
  const supported = getAt(kind.schema, ['properties', 'tcp', 'properties', 'final_ae']) !== undefined
  return chosen && supported ? setAt(spec, ['tcp'], { connection_per_message: true, final_ae: true }) : spec
}
