import { expect, it } from 'vitest'
import { fieldsOf } from '../form/model'
import { pemOf } from './certificates'
import { show } from './Diff'

const body = `MI${'A'.repeat(62)}\nBBBB\n`
const whole = `-----BEGIN CERTIFICATE-----\n${body}-----END CERTIFICATE-----\n`

it('restores a certificate whose chain the server has omitted', () => {
  expect([pemOf(whole), pemOf(`…\n${body}…`)]).toEqual([whole, whole])
})

it('never passes on a private key or other text', () => {
  expect([pemOf(`${whole}-----BEGIN PRIVATE KEY-----`), pemOf('…\nDE,1\n…'), pemOf(1)]).toEqual([undefined, undefined, undefined])
})

it('says the schedule of a promotion in words', () => {
  const [cron] = fieldsOf({ properties: { cron: { type: 'string' } } })
  expect([show({ interval: '10s' }, cron), show({ cron: '1 2 3 4 *' }, cron)]).toEqual(['Every 10 seconds', '1 2 3 4 *'])
})
