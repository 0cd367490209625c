import { getAt, setAt } from '../../api/pointer'
import type { Kind } from '../../api/types'

/** Adds the safe settings to a new definition that has just become TCP or HL7, if all members support them. */
export function withTcpPreset(kind: Kind, before: unknown, spec: unknown): unknown {
  const supported = (...at: string[]) => getAt(kind.schema, at.flatMap((name) => ['properties', name])) !== undefined && getAt(kind.schema, ['x-unsupported', at.join('.')]) !== true
  const listens = getAt(spec, ['transport']) === 'tcp' && getAt(before, ['transport']) !== 'tcp'
  if (listens && (getAt(spec, ['body']) ?? 'auto') === 'auto') return withTcpPreset(kind, before, setAt(spec, ['body'], 'hl7'))
  const isHl7 = getAt(spec, ['body']) === 'hl7'
  if (isHl7 !== (getAt(before, ['body']) === 'hl7') && supported('hl7_exact')) return setAt(spec, ['hl7_exact'], isHl7 || undefined) ?? {}
  const chosen = getAt(spec, ['type']) === 'tcp' && getAt(before, ['type']) !== 'tcp' && getAt(spec, ['tcp']) === undefined
  return chosen && supported('tcp', 'final_ae') ? setAt(spec, ['tcp'], { connection_per_message: true, final_ae: true }) : spec
}
