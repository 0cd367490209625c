// The queues screen: a backlog behind a partner that is down, a dead letter, publishing and purging.
import assert from 'node:assert/strict'

const code = `import { service, ServiceError } from "@signalbox/sdk";
export const bill = service({ name: "e2e.bill", handle(ctx, input: any) {
  if (input.bad) throw new ServiceError("e2e.bad", "the order has no customer", 422);
  ctx.conn.http("e2e-erp").get("/");
} });
`

const made = [
  { kind: 'outgoing', name: 'e2e-erp', spec: { type: 'http', url: 'http://127.0.0.1:1', allow: ['127.0.0.1'], retries: 0 } },
  { kind: 'channel', name: 'e2e-billing', spec: { transport: 'topic', topic: { name: 'e2e.orders' }, service: 'e2e.bill' } },
]

export default async function queues({ page, step, look, at, api, row }) {
  const succeeds = async (path, init) => assert.equal((await api(path, init)).status, 200, path)
  const subscription = () => row(/e2e\.orders e2e-billing/)
  const publish = async (body) => {
    await subscription().getByRole('button', { name: 'Publish' }).click()
    await page.getByLabel('Message (JSON)').fill(body)
    await look('queues-publish')
    await page.getByRole('dialog').getByRole('button', { name: 'Publish' }).click()
    await page.getByRole('dialog').waitFor({ state: 'hidden' })
  }
  await step('a rejected message becomes a dead letter, and the next waits for the partner', async () => {
    await succeeds('deploy', { method: 'POST', body: { packages: [{ name: 'e2e-queues', files: { 'main.ts': { text: code } } }] } })
    await succeeds('apply', { method: 'POST', body: { documents: [{ name: 'queues.json', text: JSON.stringify(made) }] } })
    await at('/queues')
    await publish('{"bad": true}')
    await subscription().getByRole('link', { name: '1', exact: true }).waitFor()
    await succeeds('topics/e2e.orders/publish', { method: 'POST', body: { body: {} } })
    await page.getByText('Messages wait until e2e-erp is available again.').waitFor()
    await look('queues')
    await at('/d/channel')
    await row(/e2e-billing Paused/).waitFor()
    await at('/queues')
  })
  await step('purging empties the backlog', async () => {
    await subscription().getByRole('button', { name: 'Purge' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Purge' }).click()
    await page.getByText('1 message deleted.').waitFor()
  })
  await step('the number of dead letters leads to the message', async () => {
    await subscription().getByRole('link', { name: '1', exact: true }).click()
    await row(/the order has no customer/).getByRole('link').first().click()
    await page.getByRole('button', { name: /^Discard/ }).first().waitFor()
    await page.getByRole('region', { name: 'Input and output' }).getByRole('button').click()
    await page.getByLabel('Metadata').getByText(/e2e\.orders/).waitFor()
    await look('queues-dead-letter')
    const { items } = (await api('messages?unresolved=true&channel=e2e-billing')).body
    await succeeds('messages/discard', { method: 'POST', body: { ids: items.map(({ id }) => id) } })
    const [partner, channel] = made
    for (const { kind, name } of [channel, { kind: 'service', name: 'e2e.bill' }, partner]) await succeeds(`definitions/${kind}/${name}`, { method: 'DELETE', headers: { 'If-Match': '"1"' } })
    await at('/')
    await page.getByText('All definitions are active').waitFor()
  })
}
