import { expect, test } from 'vitest'
import { CauseCode } from '../../api/types'
import { languages, time } from '../../text'
import { causeText, noticesOf, partnerText } from './Cause'

test('every cause in Go has a text in each language', () => {
  const shownAsCounts: string[] = [CauseCode.RunsParked]
  for (const catalogue of Object.values(languages)) {
    expect(Object.values(CauseCode).filter((code) => !(`cause.${code}` in catalogue) && !shownAsCounts.includes(code))).toEqual([])
  }
})

test('a warning has the local time and no CLI flag', () => {
  const at = '2026-01-02T03:04:05Z'
  const text = causeText({ code: CauseCode.UnknownAgain, params: { at } })
  expect(text).toContain(time(at))
  expect(text).not.toContain('--version')
})

test('a warning about a held write names the buttons, and leaves its values unchanged', () => {
  expect(causeText({ code: CauseCode.WriteHeld, params: { position: '2', writes: 'plc 0 = {position} $&' } })).toMatch(/write 2.*plc 0 = \{position\} \$&.*It happened/)
})

test('an absent, unknown or incomplete cause has no translation', () => {
  expect([undefined, { code: 'later' }, { code: CauseCode.Throttled }].map(causeText)).toEqual([undefined, undefined, undefined])
})

test('the status, the column and the constraint follow the sentence', () => {
  expect(partnerText({ code: CauseCode.ServerError, params: { connection: 'erp', status: '500' } })).toMatch(/^erp: The server reports an error.* \(Status 500\)$/)
  expect(causeText({ code: CauseCode.ReferenceMissing, params: { column: 'customer', constraint: 'fk' } })).toMatch(/\(Column: customer, Constraint: fk\)$/)
  expect(causeText({ code: CauseCode.Retrying, params: { count: '1', status: '502' } })).toMatch(/with status 502\.$/)
})

test('the definitions in a list have their labels', () => {
  expect(causeText({ code: 'still_used', params: { definitions: 'outgoing/a, channel/b, …' } })).toBe('It cannot be deleted, because it is used by: Connection a, Channel b, …')
})

test('a warning of the previous release is shown without a cause', () => {
  const notice = { text: 'a', cause: { code: 'x' } }
  expect(noticesOf({ warnings: ['a', 'b'], notices: [notice] })).toEqual([notice, { text: 'b' }])
  expect(noticesOf({ warning: 'a; b', notices: [notice] })).toEqual([notice])
  expect(noticesOf({ warning: 'a\nb' })).toEqual([{ text: 'a' }, { text: 'b' }])
})

test('the time of a restored backup has no seconds, because they are unknown', () => {
  expect(causeText({ code: CauseCode.Restore, params: { at: '2026-01-02T03:04:00Z' } })).toMatch(/, \d\d:\d\d\.$/)
})
