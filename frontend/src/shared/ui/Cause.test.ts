import { expect, test } from 'vitest'
import { CauseCode } from '../../api/types'
import { languages, time } from '../../text'
import { causeText } from './Cause'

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
