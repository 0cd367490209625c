import { expect, test } from 'vitest'
import { decisionOf } from './responses'

test('common signals are shown as decisions, unless two would look alike', () => {
  const all = ['Approved', 'rejected', 'escalate']
  expect(all.map((one) => decisionOf(one, all))).toEqual(['Approve', 'Reject', undefined])
  expect(decisionOf('denied', ['denied', 'rejected'])).toBeUndefined()
})
