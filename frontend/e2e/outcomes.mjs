// An operator settles a payment whose outcome is unknown, and its message continues with the result.
import assert from 'node:assert/strict'

const code = `import { service, ServiceError } from "@signalbox/sdk";
export const pay = service({ name: "e2e.pay", handle(ctx) {
  ctx.track("order", "A1");
  const paid: any = ctx.once("pay/A1", () => { throw new ServiceError("e2e.late", "no reply", 504); });
  if (paid.charge !== 17) throw new Error("wrong result");
} });
`

const channel = { kind: 'channel', name: 'e2e-pay', spec: { transport: 'topic', topic: { name: 'e2e.pay' }, service: 'e2e.pay', attempts: 1 } }

export default async function outcomes({ page, step, look, at, api, row }) {
  const succeeds = async (path, init) => assert.equal((await api(path, init)).status, 200, path)
  await step('an unknown outcome is listed with its business key', async () => {
    await succeeds('deploy', { method: 'POST', body: { packages: [{ name: 'e2e-outcomes', files: { 'main.ts': { text: code } } }] } })
    await succeeds('apply', { method: 'POST', body: { documents: [{ name: 'pay.json', text: JSON.stringify([channel]) }] } })
    await succeeds('topics/e2e.pay/publish', { method: 'POST', body: { body: {} } })
    await at('/queues')
    await row(/e2e\.pay e2e-pay/).getByRole('link', { name: '1', exact: true }).waitFor()
    await at('/outcomes')
    await row(/pay\/A1 e2e\.pay.*order=A1/).waitFor()
    await look('outcomes')
  })
  await step('a second operator gets a conflict', async () => {
    await page.getByRole('button', { name: 'It did not happen' }).click()
    await page.getByRole('dialog').getByText('Business keys: order=A1').waitFor()
    await succeeds('once/settle', { method: 'POST', body: { key: 'pay/A1', result: { charge: 16 } } })
    await page.getByRole('button', { name: 'Record decision' }).click()
    await page.getByText('check the current entry').waitFor()
    assert.ok(await page.getByRole('button', { name: 'Record decision' }).isDisabled())
    await look('outcomes-conflict')
    await page.getByRole('button', { name: 'Cancel' }).click()
    await page.getByText('No unknown outcomes').waitFor()
  })
  await step('correcting the result continues the message, and is audited', async () => {
    await page.getByText('All operations', { exact: true }).click()
    await row(/pay\/A1/).getByRole('button', { name: 'Correct result' }).click()
    await page.getByLabel('Result (JSON)').fill('{"charge": 17}')
    await look('outcomes-settle')
    await page.getByRole('button', { name: 'Record decision' }).click()
    await page.locator('tr[data-outcome="done"]').waitFor()
    await page.getByRole('dialog').getByText('pay/A1', { exact: true }).waitFor()
    await page.getByRole('dialog').getByRole('button', { name: 'Close' }).last().click()
    for (const path of ['channel/e2e-pay', 'service/e2e.pay']) await succeeds(`definitions/${path}`, { method: 'DELETE', headers: { 'If-Match': '"1"' } })
    await at('/audit')
    await row(/Settle outcome.*pay\/A1/).first().waitFor()
  })
}
