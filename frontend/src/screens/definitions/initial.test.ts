import { afterEach, expect, it, vi } from 'vitest'
import type { Kind } from '../../api/types'
import { initialSpec, proposedName } from './initial'

afterEach(() => vi.restoreAllMocks())

it('only a schedule starts in the time zone of the user', () => {
  const options = Intl.DateTimeFormat().resolvedOptions()
  vi.spyOn(Intl.DateTimeFormat.prototype, 'resolvedOptions').mockReturnValue({ ...options, timeZone: 'Europe/Warsaw' })
  const kind = (properties: object) => ({ name: 'backup', schema: { properties } }) as unknown as Kind
  expect([initialSpec(kind({ cron: {}, zone: {} })), initialSpec(kind({ zone: {} }))]).toEqual([{ zone: 'Europe/Warsaw' }, {}])
})

it('a proposed name is free', () => {
  expect([proposedName('', 'smtp', []), proposedName('ops', 'smtp', ['ops-smtp', 'ops-smtp-2'])]).toEqual(['smtp', 'ops-smtp-3'])
})
