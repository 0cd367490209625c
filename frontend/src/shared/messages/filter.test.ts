import { expect, it } from 'vitest'
import * as api from '../../api/operations'
import type { InputOf } from '../../api/request'
import { filterOf, isOpen, optionsOf, outcomesOf, toggled, wantedOf } from './filter'

const searchOf = (query: InputOf<typeof api.listMessages>): string => api.listMessages.request('c', query).path.replace('clusters/c/v1/messages', '')

const now = Date.parse('2026-03-01T12:00:00Z')

it('takes what an address says of messages, and nothing else of it', () => {
  expect(filterOf({ channel: 'orders', outcome: 'failed,slow', tab: 'x', service: '' })).toEqual({ channel: 'orders', outcome: 'failed,slow' })
})

it('asks for several outcomes at once, and for the time that is meant now', () => {
  const wanted = wantedOf({ outcome: 'slow,failed,odd', last: '1h', search: 'id=7&8' }, now)
  expect(wanted).toEqual({ outcome: ['failed', 'slow'], search: 'id=7&8', from: '2026-03-01T11:00:00.000Z' })
  expect(searchOf(wanted)).toBe('?search=id%3D7%268&outcome=failed&outcome=slow&from=2026-03-01T11%3A00%3A00.000Z')
  expect(searchOf({})).toBe('')
  expect(searchOf({ outcome: ['done'] })).toBe('?outcome=done')
})

it('passes the unresolved filter to the API and the command', () => {
  const wanted = wantedOf(filterOf({ unresolved: 'true' }))
  expect([searchOf(wanted), optionsOf(wanted)]).toEqual(['?unresolved=true', ['--unresolved']])
})

it('an outcome is added and taken away again', () => {
  const slow = toggled({ outcome: 'failed' }, 'slow')
  expect(outcomesOf(slow)).toEqual(['failed', 'slow'])
  expect(toggled(toggled(slow, 'slow'), 'failed').outcome).toBeUndefined()
})

it('nothing new comes into a time that has ended', () => {
  expect([isOpen({}), isOpen({ last: '1h' }), isOpen({ from: 'a' }), isOpen({ from: 'a', to: 'b' })]).toEqual([true, true, true, false])
})
