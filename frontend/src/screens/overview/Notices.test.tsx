import { renderToStaticMarkup } from 'react-dom/server'
import { expect, test } from 'vitest'
import type { Status } from '../../api/types'
import { Notices } from './Notices'

const warnings = ['the certificate for shop.test (certificate/shop) expires on 7 January 2027, 12:15 UTC; renew it at its source']
const notices = warnings.map((text) => ({ text, cause: { code: 'status_certificate_expires', params: { host: 'shop.test', source: 'certificate/shop', at: '2027-01-07T12:15:00Z' } } }))
const markup = (name: string): string => renderToStaticMarkup(<Notices status={{ warnings, notices, health: { findings: [{ condition: 'certificate', kind: 'certificate', name }] } } as unknown as Status} />)

test('a certificate that has a finding is not repeated', () => {
  expect(markup('shop')).toBe('')
})

test('another is translated, with its ID only under Details', () => {
  expect(markup('sho')).toMatch(/The certificate for shop\.test expires on Jan \d, 2027[^/]*<details/)
})
