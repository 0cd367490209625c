// The demo's checklist and traffic. This area is part of the smoke set.
import assert from 'node:assert/strict'
import { ok, until } from './kit.mjs'

/** Uses a node of its own, because the traffic leaves failures behind. */
export default async function demo(kit) {
  const { page, step, look, at, api, button } = kit
  const up = await kit.cluster({})
  const id = await kit.add(up, 'Demo')
  await kit.on(id, async () => {
    await checklist(kit)
    await demoRepairs(kit)
    await step('the sample run links to the trace of its file', async () => {
      await at('')
      await page.getByRole('link', { name: 'Load a stock list' }).click()
      await button('Run with the sample').click()
      await button('Send').click()
      await page.getByText('3 read, 3 written').waitFor()
      await page.getByRole('link', { name: 'Show the trace' }).click()
      await page.locator('.spans').getByRole('link', { name: 'demo.stock.load' }).waitFor()
      await page.locator('.spans > li[data-kind="message"]').nth(1).waitFor() // the records, after the file
      await look('demo-trace')
    })
    await step('the checklist retains the order when the node has lost its times, as after a restart', async () => {
      await page.route('**/channels/last-messages', (route) => route.fulfill({ json: { channels: {} } }))
      await at('')
      await page.reload()
      await page.getByRole('listitem').filter({ hasText: 'Send an order' }).getByRole('img').waitFor()
      await page.unroute('**/channels/last-messages')
    })
    await step('demo traffic starts from the overview and continues on another page', async () => {
      await at('')
      await button('Start traffic').click()
      await page.getByRole('timer').getByText(/Stops automatically in [0-5]:\d\d/).waitFor()
      await look('demo-traffic')
      await at('/guide')
      await until(async () => (await ok(api('messages?unresolved=true&service=demo.returns.create'))).items.length > 0, 'a return fails')
    })
    await step('demo traffic stops from the overview', async () => {
      await at('')
      await button('Stop traffic').click()
      await button('Start traffic').waitFor()
    })
  })
  await kit.home()
  await kit.app(`clusters/${id}`, { method: 'DELETE' })
  await up.stop()
}

/** Sends the order and the stock list. It ends on the page of the demo's integration. */
export async function checklist({ page, step, look, at, button }) {
  await step('the checklist leads to an order, which is sent with its example', async () => {
    await at('')
    await page.getByRole('link', { name: 'Send an order' }).waitFor()
    await look('demo-checklist')
    await page.getByRole('link', { name: 'Send an order' }).click()
    await button('Send a message…').click()
    await button('Send').click()
    await page.getByText('The channel accepted the request (status 201).').waitFor()
    await look('demo-send')
    await page.getByRole('link', { name: 'Show the trace' }).click()
  })
  await step('the integration runs with its sample, and shows its rows', async () => {
    await at('')
    await page.getByRole('link', { name: 'Load a stock list' }).click()
    await button('Run with the sample').click()
    await button('Send').click()
    await page.getByText('3 read, 3 written').waitFor()
    await look('demo-sample')
    await button('Done').click()
    await page.getByRole('cell', { name: 'Cable, 5 m' }).waitFor()
    await look('demo-rows')
  })
}

/** Starts on the page of the demo's integration. */
async function demoRepairs({ page, step, look, at, api, button, choose }) {
  await step('a rejected record is corrected in the dialog that sent it', async () => {
    const attach = async (name, content) => {
      const chooser = page.waitForEvent('filechooser')
      await button('Choose a file…').click()
      await (await chooser).setFiles({ name, mimeType: 'text/csv', buffer: Buffer.from(content) })
    }
    const sample = Buffer.from((await ok(api('integrations/demo-stock/sample'))).content, 'base64').toString()
    await button('Run with the sample').click()
    await attach('bad.csv', sample.replace('400', 'many'))
    await button('Send').click()
    await page.locator('.send .box.warn').getByText('3 read, 2 written, 0 skipped, 1 rejected').waitFor()
    assert.equal(await button('Send again').count(), 0)
    await look('demo-rejected')
    await button('Correct…').click()
    await page.getByRole('dialog').locator('input[value="many"]').fill('400')
    await page.getByRole('dialog').getByRole('button', { name: 'Resend' }).click()
    await page.getByText('3 read, 3 written').waitFor()
    await attach('next.csv', sample)
    await button('Send').waitFor()
    assert.equal(await page.getByText('3 read, 3 written').count(), 0, 'another file has no result yet')
    await button('Done').click()
  })
  await step('the channel of a paused integration resumes it', async () => {
    await ok(api('integrations/demo-stock/pause', { method: 'POST' }))
    await at('/d/channel/demo-stock')
    await page.reload()
    await page.getByText('The folder is not read during the pause').waitFor()
    await look('demo-paused')
    await button('Resume').click()
    await button('Send a file…').waitFor()
  })
  await step('an integration follows the rename of its connection, and the undo', async () => {
    const target = async () => (await ok(api('integrations/demo-stock'))).targets[0].connection
    await at('/d/outgoing/demo.db')
    await choose('Rename')
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('link', { name: 'demo-stock', exact: true }).waitFor()
    await dialog.getByLabel('Name', { exact: true }).fill('shop')
    await look('demo-rename')
    await dialog.getByRole('button', { name: 'Rename' }).click()
    await until(async () => await target() === 'shop', 'the integration uses the new name')
    await button('Undo').click()
    await until(async () => await target() === 'demo.db', 'the integration uses the old name')
  })
}
