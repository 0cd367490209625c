import { expect, test } from 'vitest'
import { mergeCounts } from './mergeCounts'

test('sums the counts of all nodes', () => {
  expect(mergeCounts('Access changes: 1. Dead letters: 28. Retained in a Dead letters: 2. Retained in b')).toEqual([['odb.merged.deadLetters', 30], ['odb.merged.access', 1]])
})
