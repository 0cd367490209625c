// One scenario with a real SMTP server: a partner outage from home to the recovery mail, then a
// failing service from home through the fix to an empty list of unresolved messages.
import assert from 'node:assert/strict'
import { mailbox, partnerAPI } from './servers.mjs'

const service = 'e2e.refund'
const broken = "throw new Error(`no rule for order ${input.order} of \"${input.customer}\"`)"
const fixed = "return { order: input.order, rows: ctx.conn.sql('refunds.db').query('select 1 as one').length }"
const code = (line) => `import { service } from '@signalbox/sdk'

export const refund = service({
  name: '${service}',
  handle(ctx, input: { order: number; customer: string }) {
    if (input.order === 0) throw new RangeError('the order number is missing')
    ${line}
  },
})
`

// A separate cluster, because home shows only the first findings and other areas leave some behind.
export default async function incident(kit) {
  const [up, partner, inbox] = await Promise.all([kit.cluster({ nodes: 2, demo: false }), partnerAPI(), mailbox()])
  const id = await kit.add(up, 'Plant')
  await kit.on(id, async () => {
    await kit.ignoreDisk()
    await configure(kit, partner, inbox)
    await outage(kit, partner, inbox)
    await failure(kit, up)
  })
  await kit.home()
  await kit.app(`clusters/${id}`, { method: 'DELETE' })
  await up.stop()
}

async function define(api, kind, name, spec) {
  const created = await api(`definitions/${kind}`, { method: 'POST', body: { name, spec } })
  assert.equal(created.status, 201, JSON.stringify(created.body))
}

/** A channel that depends on the partner. */
async function deployCaller(api) {
  const text = "import { service } from '@signalbox/sdk'\nexport const stock = service({ name: 'e2e.stock', handle: (ctx) => ctx.conn.http('erp').get('/').status })"
  assert.equal((await api('deploy', { method: 'POST', body: { packages: [{ name: 'e2e-erp', files: { 'stock.ts': { text } } }] } })).status, 200)
  await define(api, 'channel', 'stock', { path: '/e2e/stock', service: 'e2e.stock' })
}

async function configure({ page, step, look, at, api, heading, button, field, row }, partner, inbox) {
  await step('without a notifier, the alerts page says that nobody is notified', async () => {
    await at('/alerts')
    await page.getByText('No alerts are firing').waitFor()
    await look('alerts-empty')
    await page.getByRole('link', { name: 'Add a notifier' }).click()
    await page.getByText('No notifiers yet').waitFor()
    await look('notifiers-empty')
  })
  await step('the test button of a mail notifier sends a mail', async () => {
    await define(api, 'outgoing', 'erp', { url: partner.url, allow: ['127.0.0.1'], ping_every: '1s' })
    await define(api, 'outgoing', 'outbox', { type: 'smtp', host: '127.0.0.1', port: inbox.port, tls: { mode: 'none' }, allow: ['127.0.0.1'], smtp: { from: 'signalbox@example.com' } })
    await define(api, 'notifier', 'on-call', { type: 'mail', connection: 'outbox', to: ['ops@example.com'] })
    await row(/on-call.*ops@example.com/).getByRole('button', { name: 'Send test' }).click()
    await page.getByText('Test notification sent through on-call.').waitFor()
    assert.equal(inbox.mails.length, 1)
    await look('notifiers')
    inbox.mails.length = 0
  })
  await step('a notifier that cannot deliver says why, and a button allows its address', async () => {
    await define(api, 'notifier', 'chat', { type: 'webhook', url: partner.url })
    const chat = row(/chat/)
    await chat.getByRole('button', { name: 'Send test' }).click()
    await chat.getByText('The address is in a private network').waitFor()
    await look('notifier-blocked')
    await button('Allow this address').click()
    await page.getByRole('dialog').getByRole('button', { name: 'Allow', exact: true }).click()
    await page.getByText('chat may now connect to 127.0.0.1.').waitFor()
    assert.equal((await api('notifiers/chat/test', { method: 'POST', body: {} })).body.ok, true)
    const path = 'definitions/notifier/chat'
    await api(path, { method: 'DELETE', headers: { 'If-Match': `"${(await api(path)).body.version}"` } })
  })
  await step('a built-in rule is customized', async () => {
    await deployCaller(api)
    await at('/alert-rules')
    await row(/^Connection down.*After 30 s/).getByRole('link', { name: 'Customize' }).click()
    await field('/for').fill('1s')
    await button('Review and save').click()
    await button('Save').click()
    await heading('connection-down') // saving navigates here, and would undo an earlier navigation
    await at('/alert-rules')
    await heading('Alert rules')
    await row(/connection-down Customized.*Critical.*After 1 s/).getByRole('link', { name: 'Edit' }).waitFor()
    await row(/at least 5 min.*job-late/).waitFor()
    await look('alert-rules')
  })
}

async function scheduleMute({ page, look, button }) {
  await button('Mute…').click()
  await page.getByLabel('Start', { exact: true }).selectOption('Later')
  await look('alert-mute-later')
  await button('Mute').click()
  await page.getByText(/^From .* · Until /).waitFor()
  assert.equal(await page.getByText(/^Muted until/).count(), 0)
  await button('Unmute').click()
  await button('Unmute').waitFor({ state: 'detached' })
}

async function outage(kit, partner, { mails }) {
  const { page, step, look, at, api, heading, button, until } = kit
  const title = 'Connection erp is down'
  let alert
  await step('a partner goes down: home and the tab title show it, and a mail arrives', async () => {
    await kit.home()
    partner.down = true
    await page.locator('main').getByRole('link', { name: title }).waitFor()
    await until(async () => /^(\S+ )?\d+ problems? · Signalbox$/.test(await page.title()), 'the tab title counts the problem')
    await look('home-incident')
    await until(() => mails.length > 0, 'a mail')
    alert = (await api('alerts')).body.items[0]
    assert.equal(alert.object, 'outgoing/erp')
    assert.ok(mails[0].includes(alert.id) && mails[0].includes('erp') && /Link: https:\/\/\S+\/d\/outgoing\/erp/.test(mails[0]), mails[0])
  })
  await step('header, overview and connection list agree', async () => {
    await at('')
    await page.locator('.bar .health[data-state="critical"]', { hasText: title }).waitFor()
    await page.locator('main .findings li', { hasText: title }).getByRole('link', { name: 'Open connection' }).waitFor()
    await page.locator('main .findings li', { hasText: 'Affected channels:' }).getByRole('link', { name: 'stock' }).waitFor()
    await look('overview-incident')
    await at('/d/outgoing')
    await kit.row(/erp/).locator('.status-badge[data-state="critical"]').waitFor()
  })
  await step('an alert that cannot be checked says why it stays open', async () => {
    const list = '**/v1/alerts'
    await page.route(list, (route) => route.fulfill({ json: { items: [{ ...alert, unchecked: 'node east is down' }], mutes: [] } }))
    await at('/alerts')
    await page.getByText('Stays open until it can be checked again: node east is down').waitFor()
    await page.unroute(list)
  })
  await step('the alert is acknowledged, muted and unmuted', async () => {
    await at('/alerts')
    await page.getByText('Sent to on-call').waitFor()
    await button('Acknowledge').click()
    await page.getByText('Acknowledged by admin').waitFor()
    await button('Mute…').click()
    await page.getByLabel('Reason').fill('<b>planned</b> maintenance')
    await look('alert-mute')
    await button('Mute').click()
    await page.getByText(/^Muted until/).waitFor()
    await page.getByText(/by admin · <b>planned<\/b> maintenance/).waitFor()
    await look('alerts')
    await button('Unmute').click()
    await scheduleMute(kit)
  })
  await step('the recovery sends one more mail, and the timeline has the whole incident', async () => {
    await page.getByTitle(alert.id).click()
    await heading('Timeline')
    partner.down = false
    await until(async () => await page.locator('.alert-events .badge', { hasText: 'Notified' }).count() === 2, 'two notifications')
    assert.deepEqual(await page.locator('.alert-events .badge').allTextContents(), ['Notified', 'Resolved', 'Acknowledged', 'Notified', 'Fired'])
    assert.deepEqual(mails.map((mail) => mail.includes(alert.id)), [true, true])
    await page.locator('.bar .health[data-state="ok"]').waitFor()
    await until(async () => /^(\(\S+\) )?Plant · Signalbox$/.test(await page.title()), 'the tab title is calm')
    await look('timeline')
  })
}

async function failure(kit, up) {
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
    assert.equal(await page.locator('.tr.body .message-error[title*="RangeError: the order number is missing"]', { hasText: 'The service’s code has an error.' }).count(), 2)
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
    const clicks = 1 + await fixFailure(kit)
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
  await define(api, 'outgoing', 'refunds.db', { type: 'sql', driver: 'sqlite', database: 'refunds.sqlite' })
  await define(api, 'channel', service, { path: '/e2e/refund', method: 'POST', service })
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

/**
 * Leads from the failure groups to the empty list of unresolved messages, and returns the number
 * of clicks that the page received.
 */
async function fixFailure({ page, look, button, submit }) {
  const error = 'no rule for order'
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
  await page.keyboard.insertText(code(fixed))
  await button('Try with failed input').click()
  await page.locator('.trial[data-outcome="blocked"]').waitFor()
  await look('fix-blocked')
  await button('Run with real connections').click()
  await page.locator('.trial[data-outcome="done"]').waitFor()
  await look('fix-tried')
  await button('Deploy…').click()
  await submit('Deploy')
  await dialog.getByText(/is running on/).waitFor()
  await look('fix-deployed')
  await dialog.getByRole('button', { name: /^Resend \d+ messages?$/ }).click()
  await page.getByRole('heading', { name: 'No unresolved messages', exact: true }).waitFor()
  return page.evaluate(() => window.clicks)
}
