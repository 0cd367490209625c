// Business keys: an order of the demo is found by its number, from the palette and from Messages.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'

const sample = JSON.parse(readFileSync(new URL('../../node/internal/ops/demo/samples/order.json', import.meta.url), 'utf8'))

export default async function keys({ page, step, look, at, heading, row, up, cut }) {
  const steps = page.locator('.key-timeline > li')
  const search = async (text) => {
    await at('/messages')
    await page.getByLabel('Key or text').fill(text)
    await page.keyboard.press('Enter')
  }
  await step('the palette opens the timeline of an order, with its delivery and outgoing calls', async () => {
    const posted = await fetch(up.traffic + '/demo/queue', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ ...sample, number: '4711' }) })
    assert.equal(posted.status, 202)
    await at('')
    await page.keyboard.press('Control+k')
    await page.keyboard.type('4711')
    await page.keyboard.press('Enter')
    await heading('Timeline of 4711')
    await steps.filter({ hasText: 'POST /demo/queue' }).waitFor()
    await steps.filter({ hasText: 'demo.orders.queued' }).getByText(/POST \/v1\/shipments → 20\d/).waitFor()
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify(localStorage)), /business key/, 'the value is not among the recent items')
    await look('keys-timeline')
  })
  await step('its trace shows the keys, and SQL without values', async () => {
    await steps.getByRole('link', { name: 'demo.orders.queued' }).last().click()
    await page.locator('.spans').getByText(/^insert into/i).first().waitFor()
    await look('keys-trace')
    await page.locator('.message-facts').getByRole('link', { name: '4711' }).click()
    await heading('Timeline of order=4711')
    await page.getByRole('link', { name: 'Show as list' }).click()
    await row(/POST \/demo\/queue.*4711/).waitFor()
    assert.deepEqual(await cut(), [], 'no head is cut')
    await look('keys-list')
  })
  await step('Messages opens the timeline of a key, and says what a text search missed', async () => {
    await search('order=4711')
    await heading('Timeline of order=4711')
    await search('no-such-order')
    await page.getByRole('region', { name: 'Not searched' }).getByText(/content of successful messages/).waitFor()
    await look('keys-text-search')
    await at('/messages?view=timeline&key=no-such-order')
    await page.getByText('No message has this business key').waitFor()
    await look('keys-none')
  })
}
