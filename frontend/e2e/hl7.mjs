// An operator reads an HL7 message by its numbered fields.
import assert from 'node:assert/strict'
import { until } from './kit.mjs'

const channel = { kind: 'channel', name: 'e2e-hl7', spec: { transport: 'topic', topic: { name: 'e2e.hl7' }, service: 'signalbox.echo', messages: { keep: 'all', content: 'all' } } }
const message = 'MSH|^~\\&|LAB||HIS||20260301||ORU^R01|1|P|2.5\rPID|1||4711^^^NORTH~X9||Müller^Anna\rOBX|1|NM|K^Potassium||4.1|mmol/L\rOBX|2|TX|||first\\.br\\second\r'

export default async function hl7({ page, step, look, at, api }) {
  const succeeds = async (path, init) => assert.equal((await api(path, init)).status, 200, path)
  await step('an HL7 message is shown with numbered fields', async () => {
    await succeeds('apply', { method: 'POST', body: { documents: [{ name: 'hl7.json', text: JSON.stringify([channel]) }] } })
    await succeeds('topics/e2e.hl7/publish', { method: 'POST', body: { body: message } })
    let cid
    await until(async () => (cid = (await api('messages?channel=e2e-hl7')).body.items[0]?.cid))
    await at(`/messages/${cid}`)
    await page.getByRole('button', { name: 'Show content' }).click()
    await page.getByRole('group', { name: 'Input' }).getByText('PID-5.1Müller').waitFor()
    await page.getByText('OBX[2]-5').scrollIntoViewIfNeeded()
    await look('message-hl7')
    await page.getByRole('button', { name: 'Show as stored' }).click()
    await page.locator('pre[aria-label="Input"]', { hasText: 'ORU^R01' }).waitFor()
    await succeeds('definitions/channel/e2e-hl7', { method: 'DELETE', headers: { 'If-Match': '"1"' } })
  })
}
