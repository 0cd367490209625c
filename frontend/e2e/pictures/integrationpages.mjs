// What users do with an integration or a channel that is running.
import assert from 'node:assert/strict'
import { builderDriver } from '../builderdriver.mjs'
import { temporaryAPI, temporaryCluster } from './temporary.mjs'

const fields = [{ path: 'SKU', type: 'text' }, { path: 'Price', type: 'decimal' }]

/** Starts a cluster whose integration `prices` sends a channel's records to an API. */
async function startPrices(studio, source, steps = []) {
  const cluster = await temporaryCluster(studio, {
    'outgoing/shop': await temporaryAPI(studio, 'application/json', '{}'),
    'outgoing/inbox': { type: 'folder', folder: { root: 'prices' } },
  })
  const mapping = [{ to: 'json.sku', type: 'text', value: { from: 'SKU' } }, { to: 'json.price', type: 'decimal', round: 2, value: { from: 'Price' } }]
  const targets = [{ name: 'shop', connection: 'shop', http: { method: 'POST', path: '/prices' }, fields: mapping }]
  await cluster.api('integration-editor/save', { model: { version: 1, name: 'prices', source: { ...source, fields }, steps, targets } })
  return cluster
}

const fromFiles = { channel: { transport: 'file', connection: 'inbox', file: { pattern: '*.csv', settle: '0s', every: '1s' } }, format: 'csv', decimal: 'point' }
const fromWebhook = { channel: { method: 'POST', path: '/prices', messages: { samples: 200 } }, format: 'json' }

/** Changes the rounding in the builder, and opens the review. */
async function reviewRounding(studio, cluster) {
  const { part, options, fill } = builderDriver(studio)
  await cluster.at('/guide?edit=prices')
  await part('HTTP API')
  await options('price')
  await fill('Round to places', '1')
  await studio.button('Review changes').click()
}

async function withoutFocus({ page, dialog }) {
  await page.evaluate(() => document.activeElement.blur())
  return dialog
}

export const integrationPages = {
  async 'send-message'(studio) {
    await (await studio.clusters.test()).at('/d/channel/demo.orders.create')
    await studio.button('Send a message…').click()
    await studio.button('Send').waitFor()
    return withoutFocus(studio)
  },
  async 'integration-pause'(studio) {
    await (await startPrices(studio, fromFiles)).at('/integrations/prices')
    await studio.button('Pause').click()
    await studio.dialog.waitFor()
    return withoutFocus(studio)
  },
  async 'integration-forget'(studio) {
    const cluster = await startPrices(studio, fromFiles, [{ changed: { key: ['SKU'] } }])
    cluster.drop('prices', 'prices.csv', 'SKU,Price\nLAMP-20W,29.00\nDIM-1,62.50\n')
    await studio.until(async () => (await cluster.api('integrations/prices/memory')).keys === 2, 'both keys are remembered')
    await cluster.at('/integrations/prices')
    await studio.button('Forget one key').click()
    await studio.dialog.getByLabel('SKU').fill('LAMP-20W')
    return withoutFocus(studio)
  },
  async 'integration-history'(studio) {
    const { button, dialog } = studio
    const cluster = await startPrices(studio, fromFiles)
    await reviewRounding(studio, cluster)
    await dialog.getByLabel('Reason (optional)').fill('The shop shows one decimal place')
    await studio.submit('Save and deploy')
    await dialog.waitFor({ state: 'detached' })
    await cluster.at('/integrations/prices')
    await button('History').click()
    await button('Restore this version').waitFor()
    return withoutFocus(studio)
  },
  async 'integration-rehearsal'(studio) {
    const { page, button } = studio
    const cluster = await startPrices(studio, fromWebhook)
    for (const [SKU, Price] of [['LAMP-20W', 29], ['DIM-1', 62.5], ['CABLE-5M', 3.26]]) {
      const response = await fetch(`${cluster.up.traffic}/prices`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ SKU, Price }) })
      assert.ok(response.ok, await response.text())
    }
    await page.setViewportSize({ width: 1200, height: 1200 })
    await reviewRounding(studio, cluster)
    await studio.until(async () => {
      await button('Rehearse again').click()
      await page.locator('.rehearsal-counts').waitFor()
      return page.getByText('3 messages: 2 equal, 1 different').isVisible()
    }, 'all samples are rehearsed')
    return (await withoutFocus(studio)).locator('.rehearsal')
  },
}
