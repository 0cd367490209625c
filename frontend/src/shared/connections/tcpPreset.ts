import { getAt, setAt } from '../../api/pointer'

/** Proposes HL7 as the body of a new channel that has just become TCP, which has no default. */
export function withTcpPreset(before: unknown, spec: unknown): unknown {
  const listens = getAt(spec, ['transport']) === 'tcp' && getAt(before, ['transport']) !== 'tcp'
  return listens && (getAt(spec, ['body']) ?? 'auto') === 'auto' ? setAt(spec, ['body'], 'hl7') : spec
}
