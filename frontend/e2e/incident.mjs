// A partner outage from home to the recovery mail, on a second cluster with a real SMTP server.
import assert from 'node:assert/strict'
import { mailbox, partnerAPI } from './servers.mjs'

export default async function incident(kit) {
  const [up, partner, inbox] = await Promise.all([kit.cluster({ demo: false }), partnerAPI(), mailbox()])
  const id = await kit.add(up, 'Plant')
  await kit.on(id, async () => {
    await configure(kit, partner, inbox)
    await outage(kit, partner, inbox)
  })
  await kit.home()
  await kit.app(`clusters/${id}`, { method: 'DELETE' })
  await up.stop()
}

async function configure({ page, step, look, at, api, heading, button, field, row, until }, partner, inbox) {
  const define = async (kind, name, spec) => {
    const made = await api(`definitions/${kind}`, { method: 'POST', body: { name, spec } })
    assert.equal(made.status, 201, JSON.stringify(made.body))
  }
  await step('without a notifier, the alerts page says that nobody is notified', async () => {
    await at('/alerts')
    await page.getByText('No alerts are firing').waitFor()
    await look('alerts-empty')
    await page.getByRole('link', { name: 'Add a notifier' }).click()
    await page.getByText('No notifiers yet').waitFor()
    await look('notifiers-empty')
  })
  await step('the test button of a mail notifier sends a mail', async () => {
    await define('outgoing', 'erp', { url: partner.url, allow: ['127.0.0.1'], ping_every: '1s' })
    await define('outgoing', 'outbox', { type: 'smtp', host: '127.0.0.1', port: inbox.port, tls: { mode: 'none' }, allow: ['127.0.0.1'], smtp: { from: 'signalbox@example.com' } })
    await define('notifier', 'on-call', { type: 'mail', connection: 'outbox', to: ['ops@example.com'] })
    await row(/on-call.*ops@example.com/).getByRole('button', { name: 'Send test' }).click()
    await page.getByText('Test notification sent through on-call.').waitFor()
    assert.equal(inbox.mails.length, 1)
    await look('notifiers')
    inbox.mails.length = 0
  })
  await step('a built-in rule is customized', async () => {
    await at('/alert-rules')
    await row(/connection-down.*After 30 s/).getByRole('link', { name: 'Customize' }).click()
    await field('/for').fill('1s')
    await button('Review and save').click()
    await button('Save').click()
    await until(async () => (await api('definitions/alert/connection-down')).status === 200, 'the rule is saved')
    await at('/alert-rules')
    await heading('Alert rules')
    await row(/connection-down customized.*Critical.*After 1 s/).waitFor()
    await look('alert-rules')
  })
}

async function outage(kit, partner, { mails }) {
  const { page, step, look, at, api, heading, button, until } = kit
  const title = 'Connection erp is down'
  let alert
  await step('a partner goes down: home and the tab title show it, and a mail arrives', async () => {
    await kit.home()
    partner.down = true
    await page.locator('main').getByRole('link', { name: title }).waitFor()
    await until(async () => /^\d+ problems? · Signalbox$/.test(await page.title()), 'the tab title counts the problem')
    await look('home-incident')
    await until(() => mails.length > 0, 'a mail')
    alert = (await api('alerts')).body.items[0]
    assert.equal(alert.object, 'outgoing/erp')
    assert.ok(mails[0].includes(alert.id) && mails[0].includes('erp'), mails[0])
  })
  await step('header, overview and connection list agree', async () => {
    await at('')
    await page.locator('.bar .health[data-state="critical"]', { hasText: title }).waitFor()
    await page.locator('main .findings li', { hasText: title }).getByRole('link', { name: 'Open connection' }).waitFor()
    await look('overview-incident')
    await at('/d/outgoing')
    await kit.row(/erp/).locator('.health-mark[data-state="critical"]').waitFor()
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
    await button('Mute…').waitFor()
  })
  await step('the recovery sends one more mail, and the timeline has the whole incident', async () => {
    await page.getByRole('link', { name: alert.id }).click()
    await heading('Timeline')
    partner.down = false
    await until(async () => await page.locator('.alert-events .badge', { hasText: 'Notified' }).count() === 2, 'two notifications')
    assert.deepEqual(await page.locator('.alert-events .badge').allTextContents(), ['Notified', 'Resolved', 'Acknowledged', 'Notified', 'Fired'])
    assert.deepEqual(mails.map((mail) => mail.includes(alert.id)), [true, true])
    await page.locator('.bar .health[data-state="ok"]').waitFor()
    await until(async () => await page.title() === 'Plant · Signalbox', 'the tab title is calm')
    await look('timeline')
  })
}
