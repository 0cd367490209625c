// The second factor, in the desktop app's pages and in a node's web console.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createHmac } from 'node:crypto'
import { password, patience, watch } from './kit.mjs'

/** The TOTP code of a Base32 key, a number of time steps from now. */
function totp(key, steps = 0) {
  const bits = key.replaceAll(' ', '').replaceAll(/./g, (letter) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(letter).toString(2).padStart(5, '0'))
  const counter = Buffer.alloc(8)
  counter.writeBigUInt64BE(BigInt(Math.floor(Date.now() / 30_000) + steps))
  const sum = createHmac('sha1', Buffer.from(bits.match(/.{8}/g).map((byte) => parseInt(byte, 2)))).update(counter).digest()
  return String((sum.readUInt32BE(sum[19] & 15) & 0x7fffffff) % 1e6).padStart(6, '0')
}

const account = 'factor.ann'
const submit = (page) => page.locator('form').getByRole('button', { name: 'Sign in', exact: true }).click()

async function enterPassword(page) {
  await page.getByRole('textbox', { name: 'Account' }).fill(account)
  await page.locator('input[type=password]').fill(password)
  await submit(page)
}

/** Fills in the enrollment on a page, and returns its key and recovery codes. */
async function enroll(page) {
  const key = await page.locator('[data-key]').textContent()
  const codes = await page.getByRole('list', { name: 'Recovery codes' }).getByRole('listitem').allTextContents()
  assert.equal(codes.length, 10)
  await page.getByLabel('I have saved the recovery codes').check()
  await page.getByLabel('Code of the new key').fill(totp(key))
  return { key, codes }
}

const signInAs = async (kit, name) => assert.equal((await kit.app(`clusters/${kit.id}/sign-in`, { method: 'POST', body: { account: name, password } })).status, 200)

export default async function secondfactor(kit) {
  await asUser(kit)
  await asAdministrator(kit)
}

async function asUser(kit) {
  const { page, step, look, at, api, button } = kit
  const dialog = () => page.getByRole('dialog')
  let factor

  await step('a user sets up a second factor', async () => {
    assert.equal((await api('accounts', { method: 'POST', body: { name: account, role: 'viewer', password } })).status, 201)
    await signInAs(kit, account)
    await at('/access')
    await page.getByText(account, { exact: true }).first().waitFor()
    await button('Set up second factor').click()
    factor = await enroll(page)
    await dialog().locator('input[type=password]').fill(password)
    await look('factor-enroll')
    await dialog().getByRole('button', { name: 'Enable second factor' }).click()
    await page.getByText('Unused recovery codes: 10.').waitFor()
    assert.equal((await page.content()).includes(factor.key), false)
  })
  await step('the app asks for a code, and rejects a wrong one', async () => {
    await kit.app(`clusters/${kit.id}/sign-out`, { method: 'POST', body: {} })
    await page.getByRole('heading', { name: /^Sign in to / }).waitFor()
    await enterPassword(page)
    await page.getByRole('textbox', { name: 'Code' }).fill('wrong')
    await submit(page)
    await page.getByText('the code is incorrect or was already used').waitFor()
    await look('factor-code')
    await page.getByRole('textbox', { name: 'Code' }).fill(totp(factor.key, 1))
    await submit(page)
    await kit.heading('Your access')
  })
  await step('a user disables it with a recovery code', async () => {
    await button('Disable second factor').click()
    await dialog().locator('input[type=password]').fill(password)
    await dialog().getByLabel('Code of the current second factor').fill(factor.codes[0])
    await dialog().getByRole('button', { name: 'Disable second factor' }).click()
    await button('Set up second factor').waitFor()
  })
}

async function asAdministrator(kit) {
  const { page, step, look, at, api } = kit
  const dialog = () => page.getByRole('dialog')
  const manage = async (action) => {
    await at('/accounts')
    await page.getByTitle(`Second factor of ${account}`).click()
    await dialog().getByRole('button', { name: action, exact: true }).click()
    await dialog().waitFor({ state: 'detached' })
  }
  await step('an administrator requires it, and the web console enrolls at sign-in', async () => {
    await signInAs(kit, 'admin')
    await page.getByRole('row', { name: /Manage accounts and tokens yes/ }).waitFor()
    await manage('Require')
    await kit.row(/factor\.ann.*required, not set up/).waitFor()
    await look('factor-accounts')
    const browser = await kit.browser.newContext({ ...kit.media, ignoreHTTPSErrors: true, viewport: { width: 1024, height: 768 }, locale: 'en-US' })
    browser.setDefaultTimeout(patience)
    const web = await browser.newPage()
    watch(web, kit.broken)
    try {
      kit.page = web
      await web.goto(kit.up.control)
      await enterPassword(web)
      await enroll(web)
      await look('factor-required')
      await submit(web)
      await web.getByRole('heading', { name: /^Sign in to / }).waitFor({ state: 'detached' })
    } finally {
      kit.page = page
      await browser.close()
    }
    const listed = execFileSync(kit.node, ['accounts', '--dir', kit.up.dir], { encoding: 'utf8' })
    assert.match(listed, /factor\.ann .*enabled, required/)
  })
  await step('an administrator resets it', async () => {
    await page.reload()
    await manage('Reset')
    await kit.row(/factor\.ann.*required, not set up/).waitFor()
    assert.equal((await api(`accounts/${account}`, { method: 'DELETE' })).status, 204)
  })
}
