import { expect, it } from 'vitest'
import type { Kind } from '../../api/types'
import { withTcpPreset } from './tcpPreset'

it('proposes HL7 for a TCP channel unless a body was chosen', () => {
  const kind = { schema: { properties: { hl7_exact: {} } } } as unknown as Kind
  expect(withTcpPreset(kind, {}, { transport: 'tcp' })).toEqual({ transport: 'tcp', body: 'hl7', hl7_exact: true })
  expect(withTcpPreset(kind, {}, { transport: 'tcp', body: 'text' })).toEqual({ transport: 'tcp', body: 'text' })
})
