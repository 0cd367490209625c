import { expect, it } from 'vitest'
import type { Rollout } from '../../api/types'
import { scopeOf } from './scope'

const promotion = (keys: string[], targets: string[]): Rollout => ({ source: { keys }, targets: targets.map((name) => ({ name })) }) as Rollout

it('names the subject and the targets of a promotion', () => {
  expect(scopeOf(promotion(['package/stock', 'channel/stock'], ['prod']))).toBe('stock → prod')
  expect(scopeOf(promotion([], ['a', 'b', 'c', 'd', 'e']))).toBe('all changes → a, b, c +2')
})
