import { expect, it } from 'vitest'
import type { Finding } from '../../api/types'
import { healthText } from './HealthMark'

it('sorts and exports an object without findings as unknown if the findings are truncated', () => {
  const critical = [{ severity: 'critical' } as Finding]
  expect([healthText([], true), healthText([], false), healthText(undefined, false), healthText(critical, false)]).toEqual(['Healthy', 'Unknown', 'Unknown', 'Critical'])
})
