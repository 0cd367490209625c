// Settings with their effective values, the balancing policy, uploaded certificates and the drafts of integrations.
import assert from 'node:assert/strict'
import { builderDriver } from './builderdriver.mjs'
import { keyPair } from './pem.mjs'

export default async function settings(kit) {
  await effectiveSettings(kit)
  await certificates(kit)
  await drafts(kit)
}

const storage = (page) => page.evaluate(() => JSON.stringify(Object.entries(localStorage)))

async function remove({ api }, kind, name) {
  const { version } = (await api(`definitions/${kind}/${name}`)).body
  assert.equal((await api(`definitions/${kind}/${name}`, { method: 'DELETE', headers: { 'If-Match': `"${version}"` } })).status, 200)
}

async function effectiveSettings(kit) {
  const { page, step, look, at, api, button } = kit
  await step('settings open with their values, and strict round robin takes one click', async () => {
    await at('/d/balancer')
    const limit = page.locator('[data-pointer="/max_in_flight"] input')
    assert.equal(await limit.inputValue(), '2048')
    assert.equal(await page.locator('#name').count(), 0)
    assert.ok(await button('Review and save').isDisabled())
    await look('settings-balancer')
    await limit.fill('1000')
    await button('Review and save').click()
    await page.getByText('Validation passed').waitFor()
    await look('settings-review')
    await page.getByRole('dialog').getByRole('button', { name: 'Save', exact: true }).click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await at('/balancer')
    await page.getByRole('heading', { name: 'Policy: Round robin, local first' }).waitFor()
    await look('settings-policy')
    await button('Use strict round robin').click()
    await page.getByRole('heading', { name: 'Policy: Strict round robin' }).waitFor()
    const { spec } = (await api('definitions/balancer/main')).body
    assert.deepEqual([spec.local_first, spec.max_in_flight], [false, 1000])
    await remove(kit, 'balancer', 'main')
  })
}

async function certificates(kit) {
  const { page, step, look, at, button, heading } = kit
  const { dialog, upload } = builderDriver(kit)
  const [first, renewed] = [keyPair('unused'), keyPair('unused')]
  const save = async () => {
    await button('Review and save').click()
    await dialog.getByText(/localhost; valid until/).first().waitFor()
    assert.doesNotMatch(await dialog.locator('table').innerText(), /BEGIN/)
    await look('settings-certificate-review')
    await dialog.getByRole('button', { name: 'Save', exact: true }).click()
    await dialog.waitFor({ state: 'detached' })
  }
  await step('a certificate is uploaded, and its renewal needs the new key', async () => {
    await at('/new/certificate')
    await upload('shop.key', first.key, 'Upload files')
    await page.getByText('These files have no certificate yet').waitFor()
    await upload('shop.crt', first.certificate, 'Add files')
    await page.locator('.certificate-facts').getByText('localhost').first().waitFor()
    assert.equal(await page.locator('#name').inputValue(), 'localhost')
    await Promise.all([page.waitForResponse((one) => one.request().postData()?.startsWith('{"name":"shop","files"') ?? false), page.locator('#name').fill('shop')])
    assert.doesNotMatch(await storage(page), /PRIVATE KEY|sealed:/)
    await look('settings-certificate')
    await save()
    await heading('shop')
    await upload('new.crt', renewed.certificate, 'Upload files')
    await page.getByText('These files have no private key').waitFor()
    await button('Review and save').click()
    await dialog.getByRole('alert').waitFor()
    assert.ok(await dialog.getByRole('button', { name: 'Save', exact: true }).isDisabled())
    await look('settings-certificate-old-key')
    await page.keyboard.press('Escape')
    await upload('new.key', renewed.key, 'Add files')
    await page.getByText('new.key').waitFor()
    await page.locator('[data-unread]').waitFor({ state: 'detached' })
    await save()
    await at('/d/certificate')
    await page.getByText('localhost', { exact: true }).waitFor()
    await look('settings-certificates')
    await remove(kit, 'certificate', 'shop')
  })
}

async function drafts(kit) {
  const { page, step, look, at, button } = kit
  const { dialog, start, upload, counts } = builderDriver(kit)
  const sample = 'id,customer\n1,Confidential Ltd\n'
  await step('the draft of an integration survives a restart without its sample', async () => {
    await start('Load files into a table', 'drafted')
    await upload('orders.csv', sample)
    await counts(1, 1, 0, 0)
    assert.doesNotMatch(await storage(page), new RegExp(`Confidential|${Buffer.from(sample).toString('base64').slice(0, 20)}`))
    await at('/integrations')
    await page.reload()
    await page.getByRole('heading', { name: 'Drafts on this computer' }).waitFor()
    await look('settings-drafts')
    await page.getByRole('link', { name: 'Continue' }).click()
    await page.getByText('Your draft was restored').waitFor()
    await look('settings-draft-restored')
    await upload('orders.csv', sample)
    await counts(1, 1, 0, 0)
    await at('/integrations')
    await button('Discard draft').click()
    await dialog.getByRole('button', { name: 'Discard draft' }).click()
    await dialog.waitFor({ state: 'detached' })
    assert.doesNotMatch(await storage(page), /drafted/)
  })
}
