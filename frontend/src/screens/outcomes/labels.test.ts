import { expect, test } from 'vitest'
import { time } from '../../text'
import { warningText } from './labels'

test('a warning has the local time and no CLI flag', () => {
  const at = '2026-01-02T03:04:05Z'
  const text = warningText(`the outcome of k is unknown again; check the remote system for the attempt at ${at}, then decide that attempt (--version v)`)
  expect(text).toContain(time(at))
  expect(text).not.toContain('--version')
})

test('a warning about a held write names the buttons', () => {
  const text = warningText('k needs a decision: the resumed call stopped before its write 2, which may repeat an earlier one. Recorded and not yet matched: plc 0 = [5]. Settle it if')
  expect(text).toMatch(/write 2.*plc 0 = \[5\].*It happened/)
})
