import { expect, test } from 'vitest'
import { time } from '../../text'
import { warningText } from './labels'

test('a warning has the local time and no CLI flag', () => {
  const at = '2026-01-02T03:04:05Z'
  const text = warningText(`the outcome of k is unknown again; check the remote system for the attempt at ${at}, then decide that attempt (--version v)`)
  expect(text).toContain(time(at))
  expect(text).not.toContain('--version')
})
