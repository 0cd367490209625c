import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { languages } from '../../text'
import { withAllowed } from './allow'
import { addressesToAllow } from '../ui/Cause'
import { conditions, explanationOf, originalOf } from './describe'

const finding = { kind: 'outgoing', name: 'erp', message: 'The message.', detail: 'erp: dial tcp; run signalbox ping' }

it('every condition in Go has advice in each language, and none names a command', () => {
  const inGo = /json:"condition".*? enum:"([^"]+)"/.exec(readFileSync('../odb/alert.go', 'utf8'))?.[1]?.split(',') ?? []
  expect([...conditions].sort()).toEqual(inGo.sort())
  for (const catalogue of Object.values(languages)) {
    for (const condition of conditions) expect(catalogue[`health.advice.${condition}`]).not.toMatch(/signalbox |--/)
  }
})

it('a known cause or condition moves the text of the server to Details', () => {
  for (const subject of [{ ...finding, condition: 'connection_down', cause: { code: 'connection_refused' } }, { ...finding, condition: 'unknown_outcome' }, { ...finding, condition: 'job_failed', caused_by: 'erp' }]) {
    expect(explanationOf(subject)).not.toMatch(/dial tcp|signalbox/)
    expect(originalOf(subject)).toContain(finding.detail)
  }
})

it('a connection error without a known cause is under Details', () => {
  for (const more of [{ condition: 'connection_down' }, { condition: 'notifier_failed', cause: { code: 'later' } }]) {
    expect(explanationOf({ ...finding, ...more })).not.toContain('dial tcp')
    expect(originalOf({ ...finding, ...more })).toContain('dial tcp')
  }
})

it('the error of a service and an unknown condition show the text', () => {
  for (const more of [{ condition: 'job_failed' }, { condition: 'job_failed', cause: { code: 'later' } }, { condition: 'later' }]) {
    expect(explanationOf({ ...finding, ...more })).toContain('dial tcp')
  }
})

it.each([
  ['unresolved', 'the service failed: TypeError: x', /^Correct/],
  ['error_rate', 'read tcp: reset', /^Open the failed messages/],
])('%s has the error %s only under Details', (condition, detail, shown) => {
  expect(explanationOf({ ...finding, condition, detail })).toMatch(shown)
  expect(originalOf({ ...finding, condition, detail })).toContain(detail)
})

it('allowing an address retains the other networks, and never replaces a variable', () => {
  const addresses = addressesToAllow({ code: 'address_blocked', params: { address: '::1' } })
  expect(withAllowed({ url: 'u', allow: ['10.0.0.0/8', '::1'] }, addresses)).toEqual({ url: 'u', allow: ['10.0.0.0/8', '::1', '127.0.0.1'] })
  expect(withAllowed({ allow: { var: 'networks' } }, addresses)).toBeUndefined()
  expect(addressesToAllow({ code: 'address_reserved', params: { address: '::1' } })).toEqual([])
})
