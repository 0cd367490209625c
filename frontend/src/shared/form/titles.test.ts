import { expect, test } from 'vitest'
import type { Kind } from '../../api/types'
import { fieldsIn, pointerTitle } from './titles'

const unit = { type: 'object', properties: { unit_id: { type: 'string', title: 'Unit' } } }
const schema = { type: 'object', properties: { points: { type: 'array', title: 'Values', items: unit }, tls: { ...unit, title: 'TLS' } } }
const fields = fieldsIn([{ name: 'lamp', schema }] as unknown as Kind[], 'lamp')

test.each([
  ['/tls/unit_id', 'TLS › Unit'],
  ['/points/0/unit_id', 'Values › 1 › Unit'],
  ['/tls/newer/a~1b', 'TLS › newer › a/b'],
])('%s is named %s', (pointer, title) => {
  expect(pointerTitle(fields, pointer)).toBe(title)
})
