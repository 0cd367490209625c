import { MantineProvider } from '@mantine/core'
import { readFileSync } from 'node:fs'
import { renderToStaticMarkup } from 'react-dom/server'
import { expect, test } from 'vitest'
import type { Cluster, Status } from '../../api/types'
import { Notices } from './Notices'

const clusterAs = (role: string): Cluster => ({ id: 'a', role, signed_in_as: 'ann' }) as Cluster
const warnings = ['the certificate for shop.test (certificate/shop) expires on 7 January 2027, 12:15 UTC; renew it at its source']
const markup = (name: string): string => renderToStaticMarkup(<Notices cluster={clusterAs('admin')} status={{ warnings, health: { findings: [{ condition: 'certificate', kind: 'certificate', name }] } } as Status} />)

test('a certificate that has a finding is not repeated', () => {
  expect(markup('shop')).toBe('')
})

test('another is translated, with its ID only under Details', () => {
  expect(readFileSync('../node/internal/platform/certificates/health.go', 'utf8')).toContain('"the certificate for %s (%s) %s on %s; renew it at its source"')
  expect(markup('sho')).toMatch(/The certificate for shop\.test expires on Jan \d, 2027[^/]*<details/)
})

test.each([['', 'disk buffer.<details'], [' (3 MQTT channels have no buffer)', '3 MQTT channels have none.<details']])('an unbuffered MQTT channel is translated, and has a button%s', (suffix, end) => {
  const parts = [': its messages wait at the broker, which drops them when its queue is full; ', 'set readings.buffer=disk and, to continue without a quorum, nodes=NAME']
  const source = readFileSync('../node/internal/ops/specwarnings/mqtt.go', 'utf8')
  for (const part of [...parts, '%s (%d MQTT channels have no buffer)']) expect(source).toContain(`"${part}"`)
  const status = { warnings: [`channel plant${parts.join('')}${suffix}`] } as Status
  const shownTo = (role: string): string => renderToStaticMarkup(<MantineProvider env="test"><Notices cluster={clusterAs(role)} status={status} /></MantineProvider>)
  expect(shownTo('admin')).toContain(end)
  expect(shownTo('admin')).toMatch(/href="[^"]*\/d\/channel\/plant\?tab=form".*Set up the disk buffer/)
  expect(shownTo('viewer')).not.toContain('Set up the disk buffer')
})
