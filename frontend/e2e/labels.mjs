// Forms show labels instead of stored values, help for the selected type, and German texts.
import assert from 'node:assert/strict'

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
    await choose('/type', 'S3')
    await page.getByText('The access key ID.').waitFor()
    await choose('/type', 'SFTP')
    await page.getByText('The user name to log in with.').waitFor()
    assert.doesNotMatch(await page.locator('.definition-form').innerText(), /sqlite|ldap|s3/i)
    await button('Cancel').click()
  })
  await step('a German label stores the same value', async () => {
    await at('/new/cache')
    await language('de')
    await page.locator('#name').fill('l.cache')
    await page.getByLabel('Max. Einträge').waitFor()
    await choose('/keep', 'Gemeinsam in Redis')
    assert.equal(await field('/keep-help').innerText(), 'Where items are stored. Gemeinsam in Redis: in Redis, shared by all nodes.')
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
