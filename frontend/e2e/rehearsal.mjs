// A changed rounding is rehearsed in the editor, in the review and in the promotion, and never reaches the partner.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { builderDriver } from './builderdriver.mjs'
import { reviewPage, site } from './sites.mjs'

const model = {
  version: 1, name: 'orders',
  source: { channel: { method: 'POST', path: '/orders' }, format: 'json', fields: [{ path: 'price', type: 'decimal' }] },
  targets: [{ name: 'erp', connection: 'erp', http: { method: 'POST', path: '/prices' }, fields: [{ to: 'json.price', type: 'decimal', round: 2, value: { from: 'price' } }] }],
}

const code = (places) => `import { service } from '@signalbox/sdk'
export const quote = service({ name: 'quotes.create', handle: (ctx, input: any) => {
  const { rate } = ctx.conn.http('erp').get('/rate').json as any
  return ctx.conn.http('erp').post('/quotes', { json: { price: (input.price * rate).toFixed(${places}) } }).json
} })
`

export default async function rehearsal(kit) {
  const [received, reads] = [[], []]
  const partner = createServer((request, response) => void text(request).then((body) => {
    if (request.method === 'POST') received.push(JSON.parse(body).price)
    if (request.url === '/rate') reads.push(request.url)
    return response.setHeader('Content-Type', 'application/json').end('{"rate":1}')
  }))
  await once(partner.listen(0, '127.0.0.1'), 'listening')
  const [test, prod] = [await site(kit, 'Lab'), await site(kit, 'Shop')]
  const env = {
    ...kit, ...reviewPage(kit.page), test, prod, received, reads,
    verdict: (name) => kit.page.locator(`[data-rehearsal=${name}]`).waitFor(),
    async send(to, path, price) {
      const response = await fetch(to.up.traffic + path, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ price }) })
      assert.ok(response.ok, await response.text())
    },
    async review() {
      await kit.page.evaluate((to) => { location.hash = to }, `#/rollouts/copy?from=${test.id}&to=${prod.id}`)
      await env.planned()
      await kit.page.getByLabel('Observation time in seconds').fill('0')
      await kit.page.getByLabel('Continue if not verified').check()
    },
  }
  try {
    for (const one of [test, prod]) await one.put({ 'outgoing/erp': { url: `http://127.0.0.1:${partner.address().port}`, allow: ['127.0.0.1'] } })
    await test.api('integration-editor/save', { model })
    await kit.on(test.id, async () => {
      for (const part of [editor, promotion, deployment]) await part(env)
    })
  } finally {
    partner.close()
    await kit.home()
    for (const { id } of (await kit.app('rollouts')).body.items) await kit.app(`rollouts/${id}`, { method: 'DELETE' })
    for (const one of [test, prod]) {
      await kit.app(`clusters/${one.id}`, { method: 'DELETE' })
      await one.up.stop()
    }
  }
}

async function editor(env) {
  const { page, step, look, at, button, submit, test, review, verdict, summary } = env
  const { options, fill } = builderDriver(env)
  await step('a new integration is not rehearsed, and is promoted', async () => {
    await review()
    await verdict('not_rehearsed')
    await button('Promote to 1 cluster').click()
    await summary('done')
  })
  await step('the editor enables samples, and saving neither conflicts nor undoes that', async () => {
    await at('/guide?edit=orders')
    await page.getByRole('group', { name: 'Targets' }).locator('.builder-card').click()
    await options('price')
    await fill('Round to places', '1')
    await button('Review changes').click()
    await verdict('not_rehearsed')
    await look('rehearsal-editor')
    await button('Retain samples of orders').click()
    await page.locator('[data-reason=no_samples]').waitFor()
    await submit('Save and deploy')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    assert.equal((await test.spec('channel/orders')).messages.samples, 200)
  })
}

async function promotion({ page, step, look, button, until, desktop, prod, received, review, verdict, summary, send }) {
  const sent = [4711.26, 4711.5]
  await step('the review enables samples on the target, and then shows the changed rounding', async () => {
    await review()
    await verdict('not_rehearsed')
    assert.equal(await page.locator('.rehearsal > *').count(), 1, 'the verdict takes one line')
    await page.locator('.rehearsal').getByRole('button', { name: 'Details' }).click()
    await button('Retain samples of orders').click()
    await page.locator('[data-reason=no_samples]').waitFor()
    for (const price of sent) await send(prod, '/orders', price)
    await until(async () => {
      await button('Rehearse again').click()
      await page.locator('.rehearsal-counts').waitFor()
      return page.getByText('2 messages: 1 equal, 1 different').isVisible()
    }, 'both samples are rehearsed')
    await verdict('different')
    await page.getByRole('row', { name: /price Changed in 1 message.*4711\.26.*4711\.3/ }).waitFor()
    await look('rehearsal-review')
  })
  await step('the promotion stops at the difference, stores no value, and continues on request', async () => {
    const before = await prod.revision()
    await button('Promote to 1 cluster').click()
    await summary('stopped')
    await page.getByRole('row', { name: /4711\.26.*4711\.3/ }).waitFor()
    await look('rehearsal-stopped')
    assert.equal(await prod.revision(), before)
    const folder = join(desktop.dir, 'rollouts')
    const stored = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8')).join('')
    assert.match(stored, /"verdict": "different"/)
    assert.doesNotMatch(stored + await page.evaluate(() => JSON.stringify(localStorage)), /4711\.\d/)
    assert.deepEqual(received.map(Number), sent)
    await button('Continue anyway').click()
    await summary('done')
    await send(prod, '/orders', 4711.26)
    assert.deepEqual(received.map(Number), [...sent, 4711.3])
    assert.equal((await prod.spec('channel/orders')).messages.samples, 200)
  })
}

async function deployment({ page, step, look, at, button, submit, until, test, received, reads, send }) {
  await step('a channel’s page enables samples, and a deployment shows what its first write would change', async () => {
    await test.deploy('quotes', code(2))
    await test.put({ 'channel/quotes': { method: 'POST', path: '/quotes', service: 'quotes.create' } })
    await at('/d/channel/quotes')
    await page.getByText('enable samples').click()
    await look('rehearsal-channel')
    await button('Retain samples of quotes').click()
    await page.getByText('Retains up to 200 samples').waitFor()
    await send(test, '/quotes', 8.26)
    const writes = received.length
    await at('/package/quotes')
    await page.getByRole('textbox', { name: 'Source of main.ts' }).click()
    await page.keyboard.press('Control+a')
    await page.keyboard.insertText(code(1))
    await button('Deploy…').click()
    await until(async () => {
      await button('Rehearse again').click()
      await page.locator('.rehearsal-counts').waitFor()
      return button('Rehearse with reads').isVisible()
    }, 'the sample needs a read')
    assert.equal(reads.length, 1)
    await button('Rehearse with reads').click()
    await page.getByRole('row', { name: /"8\.26".*"8\.3"/ }).waitFor()
    await look('rehearsal-deploy')
    assert.deepEqual([received.length, reads.length], [writes, 2])
    await submit('Deploy')
    await page.getByText(/^Revision \d+ is running/).waitFor()
    await send(test, '/quotes', 8.26)
    assert.deepEqual(received.slice(writes), ['8.3'])
    await page.keyboard.press('Escape')
  })
}
