import { expect, it } from 'vitest'
import { withTcpPreset } from './tcpPreset'

it('proposes HL7 for a TCP channel unless a body was chosen', () => {
  expect(withTcpPreset({}, { transport: 'tcp' })).toEqual({ transport: 'tcp', body: 'hl7' })
  expect(withTcpPreset({}, { transport: 'tcp', body: 'text' })).toEqual({ transport: 'tcp', body: 'text' })
})
