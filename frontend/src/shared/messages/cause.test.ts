import { expect, test } from 'vitest'
import { errorText, failureText } from './cause'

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
