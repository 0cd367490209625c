// A service fails as an operator meets it: from the red figure to the message, its cause and the
// line of source; mended, sent again, and seen as done. Then logs and shared state.
import assert from 'node:assert/strict'

const code = (line) => `import { service } from '@signalbox/sdk'

export const reserve = service({
  name: 'e2e.reserve',
  handle(ctx, input: { sku: string }) {
    ${line}
  },
})
`
const broken = "if (input.sku !== 'A-1') throw new Error('no shelf for ' + input.sku)"
const line = code(broken).split('\n').findIndex((one) => one.includes('throw')) + 1

export default async function monitoring(kit) {
  const cid = await fails(kit)
  await corrected(kit)
  await mended(kit, cid)
  await resolved(kit, cid)
  await german(kit)
  await logs(kit, cid)
  await state(kit)
}

async function deploy({ api }, text) {
  const done = await api('deploy', { method: 'POST', body: { packages: [{ name: 'e2e-stock', files: { 'stock.ts': { text: code(text) } } }] } })
  assert.equal(done.status, 200, JSON.stringify(done.body).slice(0, 400))
}

/** Calls the channel from outside, and answers with the correlation ids. */
async function calls({ up }, count) {
  const ids = []
  for (let i = 0; i < count; i++) {
    const answer = await fetch(new URL('/e2e/reserve', up.traffic), { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ sku: `S-${i}` }) })
    await answer.text()
    ids.push(answer.headers.get('X-Correlation-Id'))
  }
  return ids
}

async function fails(kit) {
  const { page, step, look, at, api, heading } = kit
  let ids = []
  await step('the header is not green while requests fail, and leads to them', async () => {
    await deploy(kit, broken)
    assert.equal((await api('definitions/channel', { method: 'POST', body: { name: 'e2e.reserve', spec: { path: '/e2e/reserve', method: 'POST', service: 'e2e.reserve' } } })).status, 201)
    await kit.until(async () => (ids = await calls(kit, 8)).length === 8 && (await api('messages?search=no%20shelf')).body.items?.length > 0, 'a failed message')
    await at('')
    await page.locator('.bar .health:is([data-state="warning"], [data-state="critical"])').click()
    await page.locator('a[href*="view=groups"][href*="e2e.reserve"]').first().click()
    await page.locator('.failure-group .failure-count').click()
    await heading('Messages')
    await page.locator('.tr.body', { hasText: 'no shelf for S-' }).first().waitFor()
    assert.equal(await page.locator('.tr.body .outcome[data-outcome="done"]').count(), 0, 'only failed ones')
    assert.deepEqual(await kit.cut(), [], 'no head is cut')
    await look('messages')
  })
  await step('a message tells its cause and the line of source', async () => {
    await page.getByLabel('Key or text').fill('no shelf for S-7')
    await page.keyboard.press('Enter')
    await page.waitForFunction(() => document.querySelectorAll('.tr.body').length === 1 || location.hash.includes('S-7'))
    await page.locator('.tr.body', { hasText: 'no shelf for S-7' }).first().locator('a').first().click()
    await heading('POST /e2e/reserve')
    await page.locator('.box.bad', { hasText: 'no shelf for S-7' }).waitFor()
    await page.locator('.spans li', { hasText: 'e2e.reserve' }).first().waitFor()
    await look('trace')
    await page.locator('.box.bad').getByRole('link', { name: `stock.ts:${line}` }).click()
    await heading('e2e.reserve')
    await page.locator('.cm-marker-failed', { hasText: 'no shelf for' }).waitFor()
    await page.locator('.cm-marker-error', { hasText: 'no shelf for S-7' }).waitFor()
    await page.goBack()
  })
  return ids.at(-1)
}

async function corrected(kit) {
  const { page, step, look, at, button } = kit
  const dialog = page.getByRole('dialog')
  const submit = async (text) => {
    await dialog.getByLabel('Corrected input').fill(text)
    await button('Resend corrected message').click()
  }
  await step('an input is corrected and resent, and the original stays visible', async () => {
    const [cid] = await calls(kit, 1)
    await at(`/messages/${cid}`)
    await button('Correct…').click()
    assert.equal(await dialog.getByLabel('Corrected input').inputValue(), '{\n  "sku": "S-0"\n}')
    assert.ok(await button('Resend corrected message').isDisabled())
    await submit('{"sku": ')
    await dialog.getByText('not valid JSON').waitFor()
    await submit('{"sku": "<b>S-99</b>"}')
    await dialog.getByText('no shelf for <b>S-99</b>').waitFor()
    await look('correct')
    await submit('{"sku": "A-1"}')
    await page.locator('.message-facts', { hasText: 'Corrected by' }).locator('.outcome[data-outcome="done"]').waitFor()
    await button('Show content').click()
    await page.getByLabel('Original input', { exact: true }).getByText('S-0').waitFor()
    await page.getByLabel('Corrected input', { exact: true }).getByText('A-1').waitFor()
    await look('trace-corrected')
  })
}

async function mended(kit, cid) {
  const { page, step, look, button } = kit
  const dialog = page.getByRole('dialog')
  await step('mended, it is sent again and seen as done', async () => {
    await deploy(kit, "return { reserved: input.sku }")
    await page.keyboard.press('Control+k')
    await page.keyboard.type(cid)
    await page.getByRole('option', { name: /Show trace for/ }).waitFor()
    await page.keyboard.press('Enter')
    await page.locator('.message-facts .outcome[data-outcome="failed"]').waitFor()
    await button('Show content').click()
    await page.getByLabel('Input', { exact: true }).getByText('S-7').waitFor()
    await button('Resend…').click()
    await dialog.getByText('1 message will be sent').waitFor()
    await dialog.getByRole('row', { name: /POST \/e2e\/reserve.*no shelf for S-7/ }).waitFor()
    await look('resend')
    await dialog.getByRole('button', { name: 'Resend', exact: true }).click()
    await dialog.getByText('1 of 1 message done').waitFor()
    await dialog.locator('.resent a').click()
    await page.locator('.message-facts .outcome[data-outcome="done"]').waitFor()
    await page.locator('.message-facts').getByRole('link', { name: cid }).waitFor()
  })
}

async function resolved({ page, step, look, at, button, api }, cid) {
  const dialog = page.getByRole('dialog')
  const row = (state) => page.locator('.tr.body', { has: page.locator(`.status-badge[data-code="${state}"]`) })
  await step('a resolved message links its resend, and warns before a repeat', async () => {
    await at(`/messages/${cid}`)
    await page.getByRole('link', { name: 'Show the resend' }).waitFor()
    await look('trace-resolved')
    await button('Resend…').click()
    await dialog.getByText('1 message has already succeeded').waitFor()
    assert.ok(await dialog.getByRole('button', { name: 'Resend', exact: true }).isDisabled())
    await look('resend-repeat')
    await dialog.getByRole('button', { name: 'Cancel' }).click()
  })
  await step('a discarded message is no longer unresolved', async () => {
    await at('/messages?service=e2e.reserve')
    await row('resent').first().waitFor()
    await row('failed').first().getByRole('checkbox').check()
    await button('Discard…').click()
    await dialog.getByRole('button', { name: 'Discard', exact: true }).click()
    await row('discarded').waitFor()
    await dialog.waitFor({ state: 'detached' })
    await look('messages-resolved')
    await button('Unresolved').click()
    await row('discarded').waitFor({ state: 'detached' })
    await row('failed').first().waitFor()
    assert.equal(await row('resent').count(), 0)
    assert.equal((await api('messages/discard', { method: 'POST', body: { query: { service: 'e2e.reserve', limit: 1000 } } })).status, 200)
    await page.getByText('No matching messages').waitFor()
  })
}

async function german({ page, step, look, at }) {
  const language = async (menu, name) => {
    await page.getByRole('button', { name: menu, exact: true }).click()
    await page.getByRole('menuitemradio', { name }).click()
  }
  await step('in German, the error column and the flow map fit a small window', async () => {
    await at('/messages')
    await language('Menu', 'Deutsch')
    try {
      await page.locator('.message-error:not(:empty)').first().waitFor()
      await look('messages-german')
      const hidden = await page.locator('.scroll').evaluate((list) => list.scrollWidth - list.clientWidth)
      const truncated = await page.locator('.bar .health > .cut').evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).length)
      await at('/flow')
      await page.locator('.flow-card').first().waitFor()
      await look('flow-german')
      assert.equal(hidden, 0, 'no column is out of view')
      assert.equal(truncated, 0, 'the health summary wraps')
    } finally {
      await language('Menü', 'English')
    }
  })
}

async function logs(kit, cid) {
  const { page, step, look, at, api } = kit
  await step('the log has its lines, and follows', async () => {
    await at(`/logs?cid=${cid}`)
    await page.locator('.log-line').getByRole('link', { name: cid }).first().waitFor()
    await at('/logs')
    await page.locator('.log-line').first().waitFor()
    await look('logs')
  })
  await step('a component logs more when it is told to', async () => {
    await kit.choose('Levels…')
    const dialog = page.getByRole('dialog')
    await dialog.getByPlaceholder('Component').fill('mesh')
    await dialog.getByRole('button', { name: 'Add', exact: true }).click()
    await dialog.getByRole('button', { name: 'Save', exact: true }).click()
    await dialog.waitFor({ state: 'detached' })
    const [one] = (await api('definitions/monitoring')).body.items
    assert.deepEqual(one.spec.logs.levels, { mesh: 'debug' })
    assert.equal((await api(`definitions/monitoring/${one.name}`, { method: 'DELETE', headers: { 'If-Match': `"${one.version}"` } })).status, 200)
  })
}

async function state(kit) {
  const { page, step, look, at, button, heading, api } = kit
  await step('an entry that services share is made, changed and deleted', async () => {
    await at('/state')
    await button('New entry').first().click()
    const dialog = page.getByRole('dialog')
    await dialog.getByLabel('Key').fill('e2e:stock')
    await dialog.getByLabel('Value').fill('{"S-1": 3}')
    await dialog.getByRole('button', { name: 'Save' }).click()
    await heading('e2e:stock')
    await page.locator('.cm-content').click()
    await page.keyboard.press('Control+a')
    await page.keyboard.insertText('{"S-1": 2}')
    await button('Save').click()
    await kit.until(async () => (await api('kv/e2e%3Astock')).body.value?.['S-1'] === 2, 'the new value')
    await look('state-entry')
    await kit.choose('Delete')
    await dialog.getByRole('button', { name: 'Delete' }).click()
    await heading('Shared state')
    assert.equal((await api('kv/e2e%3Astock')).status, 404)
  })
  await step('a dictionary answers as it does to services', async () => {
    const made = await api('definitions/dictionary', { method: 'POST', body: { name: 'e2e.countries', spec: { table: 'erp,shop\nPL,Poland\n' } } })
    assert.equal(made.status, 201, JSON.stringify(made.body))
    await page.getByRole('tab', { name: 'Dictionaries' }).click()
    await page.getByLabel('Code', { exact: true }).fill('PL')
    await button('Translate').click()
    await page.locator('.translated', { hasText: 'Poland' }).waitFor()
    await look('dictionaries')
    assert.equal((await api('definitions/dictionary/e2e.countries', { method: 'DELETE', headers: { 'If-Match': `"${made.body.version}"` } })).status, 200)
  })
}
