import { expect, test } from 'vitest'
import { faultyField } from './faulty'
import { fieldsOf } from './recordFields'

const fields = fieldsOf({ Quantity: 'x', Betrag: 'y', Note: 'x' })
const marked = (field: string, value: string) => faultyField(fields, { '["Betrag"]': '12.50' }, { code: 'not_number', params: { field, value } })?.label

test('the faulty field is found by its name, or else by a unique value', () => {
  expect([marked('quantity', '"x"'), marked('amount', '"12.50"'), marked('count', '"x"')]).toEqual(['Quantity', 'Betrag', undefined])
})
