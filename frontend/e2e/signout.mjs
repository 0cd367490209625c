// Ending the access of an administrator who leaves.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'

/** @param {Awaited<ReturnType<typeof import('./kit.mjs').makeKit>>} kit */
export default async function signout(kit) {
  const { page, step, look, at, api, button } = kit
  /** @type {(token: string, ...words: string[]) => {token: string}} */
  const run = (token, ...words) => JSON.parse(execFileSync(kit.node, [...words, '--url', kit.up.control, '--ca', kit.up.ca, '--token', token, '-o', 'json'], { encoding: 'utf8', stdio: 'pipe' }))
  await step('one screen lists an account\'s credentials, and one action ends them', async () => {
    assert.equal((await api('accounts', { method: 'POST', body: { name: 'leaver', role: 'admin' } })).status, 201)
    const own = (await api('access-tokens', { method: 'POST', body: { account: 'leaver', note: 'laptop', no_expiry: true } })).body.token
    const created = run(own, 'access', 'create', '--account', 'admin', '--note', 'pipeline').token
    run(own, 'token', 'create')
    await at('/accounts')
    await page.reload()
    await page.getByRole('link', { name: 'leaver', exact: true }).click()
    await Promise.all([/laptop leaver admin admin/, /Join token leaver/, /pipeline admin admin leaver .*not recorded/].map((name) => kit.row(name).waitFor()))
    await look('signout-credentials')
    await button('Sign out everywhere').click()
    await page.getByLabel('Also revoke the tokens').check()
    await look('signout-confirm')
    await page.getByRole('dialog').getByRole('button', { name: 'Sign out everywhere' }).click()
    await page.getByRole('region', { name: 'Sessions and tokens' }).getByText('None').waitFor()
    for (const token of [own, created]) assert.throws(() => run(token, 'kinds'), /revoked/)
    await at('/accounts')
    assert.equal((await api('accounts/leaver', { method: 'DELETE' })).status, 204)
  })
  await step('what a deleted account created can be revoked with it, or later', async () => {
    /** @type {(name: string, later: boolean) => Promise<void>} */
    const remove = async (name, later) => {
      await api('accounts', { method: 'POST', body: { name, role: 'admin' } })
      const own = (await api('access-tokens', { method: 'POST', body: { account: name, no_expiry: true } })).body.token
      const derived = run(run(own, 'access', 'create', '--account', 'admin').token, 'access', 'create', '--account', 'admin').token
      await at('/accounts')
      await page.reload()
      await button(`Delete ${name}`).click()
      await page.getByLabel('Also revoke the tokens').setChecked(!later)
      await page.getByRole('dialog').getByRole('button', { name: 'Delete', exact: true }).click()
      await page.getByRole('dialog').waitFor({ state: 'hidden' })
      if (later) {
        await page.getByRole('link', { name: `Access of ${name}` }).click()
        await button('Sign out everywhere').click()
        await page.getByLabel('Also revoke the tokens').check()
        await page.getByRole('dialog').getByRole('button', { name: 'Sign out everywhere' }).click()
        await page.getByRole('region', { name: 'Tokens created for other accounts' }).getByText('None').waitFor()
      }
      assert.throws(() => run(derived, 'kinds'), /revoked/)
    }
    await remove('contractor', false)
    await remove('intern', true)
  })
}
