import { readFileSync } from 'node:fs'
import { renderToStaticMarkup } from 'react-dom/server'
import { expect, test } from 'vitest'
import type { Status } from '../../api/types'
import { Notices } from './Notices'

const warnings = ['the certificate for shop.test (certificate/shop) expires on 7 January 2027, 12:15 UTC; renew it at its source']
const markup = (name: string): string => renderToStaticMarkup(<Notices status={{ warnings, health: { findings: [{ condition: 'certificate', kind: 'certificate', name }] } } as Status} />)

test('a certificate that has a finding is not repeated', () => {
  expect(markup('shop')).toBe('')
})

test('another is translated, with its ID only under Details', () => {
  expect(readFileSync('../node/internal/platform/certificates/health.go', 'utf8')).toContain('"the certificate for %s (%s) %s on %s; renew it at its source"')
  expect(markup('sho')).toMatch(/The certificate for shop\.test expires on Jan \d, 2027[^/]*<details/)
})
