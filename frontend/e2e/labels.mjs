// Forms show labels instead of stored values, help for the selected type, and German texts.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'

export default async function labels({ page, step, at, field, button, look, api, row }) {
  const choose = async (pointer, name) => {
    await field(pointer).click()
    await page.getByRole('option', { name, exact: true }).click()
  }
  const language = async (code) => {
    await page.evaluate((to) => localStorage.setItem('signalbox.language', to), code)
    await page.reload()
  }
  await step('help describes only the selected type', async () => {
    await at('/new/outgoing')
    await button('S3').click()
    await page.getByText('The access key ID.').waitFor()
    await choose('/type', 'SFTP')
    await page.getByText('The user name to log in with.').waitFor()
    assert.doesNotMatch(await page.locator('.definition-form').innerText(), /sqlite|ldap|s3/i)
    await button('Cancel').click()
  })
  await referenceDialog({ page, step, at, field, button, look, api })
  await step('a German label stores the same value', async () => {
    await at('/new/cache')
    await language('de')
    await page.locator('#name').fill('l.cache')
    await page.getByLabel('Max. Einträge').waitFor()
    await choose('/keep', 'Gemeinsam in Redis')
    assert.equal(await field('/keep-help').innerText(), 'Wo Einträge gespeichert werden. Gemeinsam in Redis: Alle Knoten verwenden dieselben Einträge.')
    await field('/keep').click()
    await look('form-german')
    await page.keyboard.press('Escape')
    await page.locator('.foot button').first().click()
    await page.getByRole('dialog').locator('button[type=submit]:enabled').click()
    await page.getByRole('heading', { name: 'l.cache', level: 1 }).waitFor()
    const { spec, version } = (await api('definitions/cache/l.cache')).body
    assert.deepEqual(spec, { keep: 'shared' })
    await at('/d/cache')
    await row(/l\.cache Gemeinsam in Redis/).waitFor()
    assert.equal((await api('definitions/cache/l.cache', { method: 'DELETE', headers: { 'If-Match': `"${version}"` } })).status, 200)
    await at('/new/channel')
    await field('/path').waitFor()
    await look('channel-german')
    await language('en')
    await button('Cancel').click()
  })
}

async function referenceDialog({ page, step, at, field, button, look, api }) {
  await step('a mail notifier gets its connection in a dialog, which tests it, and a missing sender is reported', async () => {
    const dialog = page.getByRole('dialog')
    const input = (pointer) => dialog.locator(`[data-input="${pointer}"]`)
    const plain = createServer((socket) => socket.on('error', () => undefined).resume().write('220 no TLS here\r\n')).listen(0, '127.0.0.1').unref()
    await once(plain, 'listening')
    await api('definitions/outgoing', { method: 'POST', body: { name: 'l.folder', spec: { type: 'folder' } } })
    await at('/new/notifier')
    await page.locator('#name').fill('l.ops')
    await field('/connection').fill('l.folder')
    await page.getByText('has the wrong type').waitFor()
    await button('Create new: Connection').click()
    await input('/host').fill('127.0.0.1')
    await input('/port').fill(String(plain.address().port))
    assert.equal(await dialog.getByLabel('Name', { exact: true }).inputValue(), 'l.ops-smtp')
    const order = await dialog.locator('[data-input]').evaluateAll((all) => all.map((one) => one.dataset.input))
    assert.deepEqual(order.slice(0, 4), ['/type', '/host', '/port', '/smtp/from'])
    await look('form-dialog')
    await button('Test and save').click()
    await button('Allow this address').click() // repeats the test
    await button('Change the TLS mode').click()
    await input('/tls/mode').and(page.locator(':focus')).waitFor()
    await page.keyboard.press('Tab')
    await button('Save anyway').waitFor()
    assert.equal((await api('definitions/outgoing/l.ops-smtp')).status, 404)
    await look('form-dialog-failed')
    await button('Save anyway').click()
    await dialog.waitFor({ state: 'detached' })
    plain.close()
    assert.deepEqual([await page.locator('#name').inputValue(), await field('/connection').inputValue()], ['l.ops', 'l.ops-smtp'])
    await page.locator('[data-pointer="/to"]').getByRole('button', { name: 'Add' }).click()
    await field('/to/0').fill('ops@example.com')
    await button('Review and save').click()
    await dialog.getByText(/has no sender/).first().waitFor()
    assert.equal(await dialog.getByRole('button', { name: 'Save', exact: true }).isDisabled(), true)
    await button('Show in form').click()
    await dialog.waitFor({ state: 'detached' })
    await field('/from').and(page.locator(':focus')).waitFor()
    await look('form-notifier')
    await button('Cancel').click()
    for (const name of ['l.folder', 'l.ops-smtp']) assert.equal((await api(`definitions/outgoing/${name}`, { method: 'DELETE', headers: { 'If-Match': '"1"' } })).status, 200)
  })
}
