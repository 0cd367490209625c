import { expect, test } from 'vitest'
import { mergeCounts } from './mergeCounts'

test('sums the counts of all nodes', () => {
  const a = { name: 'a', cause: { code: 'replica_merged', params: { access: '1', dead_letters: '28' } } }
  const b = { name: 'b', cause: { code: 'replica_merged', params: { dead_letters: '2' } } }
  expect(mergeCounts([a, a, b])).toEqual([['odb.merged.deadLetters', 30], ['odb.merged.access', 1]])
})
