import { expect, test } from 'vitest'
import { keepers } from '../../api/health'
import type { ODBGroup, ODBMember } from '../../api/types'
import { keepText } from './Keepers'

/** A group of which only the first ones answer, or none leads. */
function group(all: number, answering: number, majority = true): ODBGroup {
  const votes = all < 3 ? 1 : 3
  const members = Array.from({ length: all }, (_, i): ODBMember => ({ name: `node-${i + 1}`, id: `${i}`, votes: i < votes, leader: i === 0 && majority, answers: i < answering, heard: '', behind: 0, local: i === 0 }))
  const spare = majority ? Math.max(0, Math.min(votes, answering) - (votes >> 1) - 1) : 0
  const needed = majority && spare === 0 ? members.filter((one) => one.votes && one.answers).map((one) => one.name) : []
  return { majority, spare, needed, since: '', term: 1, members }
}

test('what so many nodes can and cannot promise', () => {
  expect(keepText(group(3, 3), 7)).toBe('3 nodes store the configuration. The cluster tolerates one more failure.')
  expect(keepText(group(3, 2), 7)).toBe('3 nodes store the configuration. Unavailable: node-3. If any of node-1, node-2 fails, changes are blocked until it recovers.')
  expect(keepText(group(2, 2), 7)).toBe('2 nodes store the configuration. If node-1 fails, changes are blocked until it recovers. Add a third node or a witness for fault tolerance.')
  expect(keepText(group(2, 1), 7)).toContain('1 node stores the configuration. Unavailable: node-2.')
  expect(keepText(group(3, 1, false), 7)).toBe('No quorum: configuration changes are blocked. Traffic is still served with revision 7.')
})

test('a majority without a leader has not lost its quorum', () => {
  expect(keepText({ ...group(3, 2, false), awaiting_leader: true }, 7)).toBe('No leader: configuration changes are blocked. Traffic is still served with revision 7.')
})

test('the replicas are up only while one more may fail', () => {
  expect([group(3, 3), group(3, 2), group(2, 2), group(3, 1, false)].map(keepers)).toEqual(['ok', 'warning', 'warning', 'critical'])
})
