import { expect, test } from 'vitest'
import { errorText, failureDetails, failureText } from './cause'

test.each([
  ['the service failed: Error: no credit', 'no credit'],
  ['the service failed: the service failed: TypeError: x', 'TypeError: x'],
  ['internal: the service failed: Error: no credit', 'no credit'],
  ['the service failed', 'the service failed'],
  ['internal: no worker', 'internal: no worker'],
])('%s is shown as %s', (stored, shown) => {
  expect(errorText(stored)).toBe(shown)
})

test.each([
  ['workflow.parked', 'the run is parked: step_failed', 'The run is parked: Step failed'],
  ['workflow.failed', 'the run has ended as cancelled', 'The run has ended: Canceled'],
  ['workflow.parked', 'the run is parked: newer', 'the run is parked: newer'],
  ['shop.late', 'the order failed', 'the order failed'],
])('the entry %s, %s, is shown as %s', (code, error, shown) => {
  expect(failureText({ code, error })).toBe(shown)
})

test.each([
  ['outgoing_down', 'erp: the circuit breaker is open', { code: 'breaker_open', params: { connection: 'erp' } }, 'erp: The connection was unavailable after repeated failures.'],
  ['outgoing_failed', 'erp: dial tcp', undefined, 'A call to a remote system failed.'],
  ['internal', 'the service failed: TypeError: x', { code: 'exception' }, 'The service’s code has an error.'],
])('the failure %s, %s, is explained, and its text is under Details', (code, error, diagnosis, shown) => {
  expect(failureText({ code, error, diagnosis })).toBe(shown)
  expect(failureDetails({ code, error, diagnosis })).toContain(error)
})

test('a rejected record has its business key, unless the message has several', () => {
  const rejection = { line: 5, reason: 'erp: the API returned 422' }
  const keys = [{ name: 'order', value: 'Q1' }, { name: 'sku', value: 'A' }, { name: 'sku', value: 'B' }]
  expect(failureText({ rejection, keys })).toBe('Record 5: erp: the API returned 422 (order Q1)')
})

test('the text of a service’s author is shown as it is', () => {
  expect(failureText({ code: 'internal', error: 'the service failed: Error: no credit' })).toBe('no credit')
  expect(failureText({ code: 'shop.card', error: 'CardError: declined' })).toBe('CardError: declined')
})
