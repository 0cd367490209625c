import { expect, test } from 'vitest'
import { currentStepLabel } from './labels'

test('only a wait for exactly the two decisions is an approval', () => {
  expect(['approved,rejected', 'rejected, approved', 'approve', 'approved,rejected,held'].map(currentStepLabel)).toEqual(['Approval', 'Approval', 'approve', 'approved, rejected, held'])
})
