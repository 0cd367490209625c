import { expect, it } from 'vitest'
import type { Workflow } from '../../api/types'
import { facetsOf } from './filter'

const workflows: Workflow[] = [
  { name: 'a', overdue: 1, older: 0, counts: [{ state: 'waiting', step: 'ok', runs: 3 }, { state: 'parked', step: 'pay', runs: 2 }, { state: 'done', runs: 10 }] },
  { name: 'b', overdue: 0, older: 0, counts: [{ state: 'running', step: 'pay', runs: 4 }] },
]

it.each([
  [{}, ['a 15, b 4', 'open 9, running 4, waiting 3, parked 2, overdue 1, done 10', 'ok 3, pay 6']],
  [{ workflow: 'a', state: 'parked' }, ['a 15, b 4', 'open 5, waiting 3, parked 2, overdue 1, done 10', 'pay 2']],
  [{ workflow: 'gone', state: 'paused', step: 'x' }, ['a 15, b 4, gone 0', 'paused 0', 'x 0']],
])('counts within %j', (filter, want) => {
  expect(Object.values(facetsOf(workflows, filter)).map((level) => level.map(({ value, runs }) => `${value} ${runs}`).join(', '))).toEqual(want)
})
