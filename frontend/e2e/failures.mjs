// From failure to fix: failure groups, the failing line, a trial, the deployment and the resend.
import assert from 'node:assert/strict'

const service = 'e2e.refund'
const broken = "throw new Error(`no rule for order ${input.order} of \"${input.customer}\"`)"
const fixed = "return { order: input.order, rows: ctx.conn.sql('demo.db').query('select 1 as one').length }"
const code = (line) => `import { service } from '@signalbox/sdk'

export const refund = service({
  name: '${service}',
  handle(ctx, input: { order: number; customer: string }) {
    if (input.order === 0) throw new RangeError('the order number is missing')
    ${line}
  },
})
`

/**
 * Leads from the failure groups to the empty list of unresolved messages, and returns the number
 * of clicks that the page received. `error` is text of the only group of its service, `text` the
 * corrected content of the failing file, and `live` whether the trial needs real connections.
 */
export async function fixFailure({ page, look, button }, { error, text, live = false }) {
  const dialog = page.getByRole('dialog')
  const group = page.locator('.failure-group', { hasText: error })
  await group.waitFor()
  await page.evaluate(() => {
    window.clicks = 0
    window.countClick ??= (event) => { window.clicks += Number(event.isTrusted) }
    addEventListener('pointerdown', window.countClick, true)
  })
  await group.getByRole('link', { name: 'Fix' }).click()
  await page.locator('.cm-marker-error', { hasText: error }).waitFor()
  await look('fix')
  await page.locator('.cm-marker-failed').click()
  await page.keyboard.press('Control+a')
  await page.keyboard.insertText(text)
  await button('Try with failed input').click()
  if (live) {
    await page.locator('.trial[data-outcome="blocked"]').waitFor()
    await look('fix-blocked')
    await button('Run with real connections').click()
  }
  await page.locator('.trial[data-outcome="done"]').waitFor()
  await look('fix-tried')
  await button('Deploy…').click()
  await dialog.getByRole('button', { name: 'Deploy', exact: true }).click()
  await dialog.getByText(/is running on/).waitFor()
  await look('fix-deployed')
  await dialog.getByRole('button', { name: /^Resend \d+ messages?$/ }).click()
  await page.getByRole('heading', { name: 'No unresolved messages', exact: true }).waitFor()
  return page.evaluate(() => window.clicks)
}

// A separate cluster, because home shows only the first findings and other areas leave some behind.
export default async function failures(kit) {
  const up = await kit.cluster({ nodes: 2 })
  const id = await kit.add(up, 'Refunds')
  try {
    await kit.on(id, () => steps(kit, up))
  } finally {
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await up.stop()
  }
}

async function steps(kit, up) {
  const { page, step, look, at, api, button } = kit
  const group = (text) => page.locator('.failure-group', { hasText: text })
  const dialog = page.getByRole('dialog')
  await step('failures on all nodes are grouped by cause', async () => {
    await fail(kit, up)
    await at(`/messages?view=groups&service=${service}`)
    await group('no rule for order').getByRole('link', { name: 'Show 12 messages' }).waitFor()
    assert.equal(await page.locator('.failure-group').count(), 2)
    await look('failure-groups')
    await group('is missing').getByRole('link', { name: 'Show 2 messages' }).click()
    await page.getByText('2 messages', { exact: true }).waitFor()
    assert.equal(await page.locator('.tr.body', { hasText: 'RangeError: the order number is missing' }).count(), 2)
    await page.goBack()
  })
  await step('the source shows the error at its line, and the editor keeps both', async () => {
    await group('no rule for order').getByRole('link', { name: 'refund.ts:7' }).click()
    await page.locator('.cm-marker-error', { hasText: 'no rule for order' }).waitFor()
    await look('failure-source')
    await page.getByRole('link', { name: 'Edit package' }).click()
    await button('Try with failed input').waitFor()
    await page.locator('.cm-marker-failed', { hasText: 'no rule for order' }).click()
  })
  await step('a trial shows a new error at its line, and unknown connections are reported', async () => {
    await page.keyboard.press('Control+a')
    await page.keyboard.insertText(code("const db = ctx.conn.sql('nodb')\n    throw new Error('still wrong for ' + ctx.http?.method + ' ' + input.customer)"))
    await page.getByText('the connection "nodb" does not exist').waitFor()
    await button('Try with failed input').click()
    await page.locator('.cm-marker-error', { hasText: 'still wrong for POST c11' }).waitFor()
    await page.locator('.trial').getByRole('button', { name: 'refund.ts:8' }).waitFor()
    await look('fix-failed')
    await button('Discard changes').click()
    await page.locator('.cm-marker-error', { hasText: 'no rule for order' }).waitFor()
  })
  await step('a group is discarded as a whole', async () => {
    await at(`/messages?view=groups&service=${service}`)
    await group('is missing').getByRole('button', { name: 'Discard…' }).click()
    await dialog.getByText('2 messages will be discarded').waitFor()
    await dialog.getByRole('button', { name: 'Discard', exact: true }).click()
    await group('is missing').waitFor({ state: 'detached' })
  })
  await step('at most 8 clicks lead from home through the fix to an empty list', async () => {
    await kit.home()
    await page.locator(`a[href*="${kit.id}"][href*="view=groups"][href*="${service}"]`).first().click()
    const clicks = 1 + await fixFailure(kit, { error: 'no rule for order', text: code(fixed), live: true })
    assert.ok(clicks <= 8, `${clicks} clicks`)
    await look('failure-groups-empty')
    const { items } = (await api(`messages?service=${service}&outcome=failed`)).body
    assert.deepEqual(items.map((one) => one.resolution?.how).sort(), [...Array(2).fill('discarded'), ...Array(12).fill('resent')])
  })
}

/** Causes 12 failures of one kind and 2 of another, spread over the nodes. */
async function fail({ api, until }, up) {
  const deployed = await api('deploy', { method: 'POST', body: { packages: [{ name: 'e2e-refunds', files: { 'refund.ts': { text: code(broken) } } }] } })
  assert.equal(deployed.status, 200, JSON.stringify(deployed.body))
  assert.equal((await api('definitions/channel', { method: 'POST', body: { name: service, spec: { path: '/e2e/refund', method: 'POST', service } } })).status, 201)
  const orders = [0, 0, ...Array.from({ length: 12 }, (_, i) => 1000 + i)]
  for (const [i, order] of orders.entries()) {
    const url = new URL('/e2e/refund', up.nodes[i % up.nodes.length].traffic)
    await until(async () => {
      const response = await fetch(url, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ order, customer: `c${i - 2}` }) })
      await response.text()
      return response.status === 500 // 404 until the node has the channel
    }, 'a failed request')
  }
}
