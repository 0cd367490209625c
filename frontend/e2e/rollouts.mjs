// Promotions and upgrades of three production clusters in waves, with an outage, a failure and a restart of the app.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { site } from './sites.mjs'
import { signer } from './upgrade.mjs'

const code = (version, connection = 'erp') => `import { service } from '@signalbox/sdk'
export const accept = service({ name: 'orders.accept', handle: (ctx) => ({ version: '${version}', partner: ctx.conn.http('${connection}').get('/').json }) })
`

export default async function rollouts(kit) {
  const { page } = kit
  const trusted = signer()
  const sites = []
  for (const name of ['Staging', 'North', 'South', 'West']) sites.push(await site(kit, name, name === 'West' ? {} : { SIGNALBOX_UPGRADE_KEYS: trusted.key }))
  const [test, north, south, west] = sites
  const dialog = page.getByRole('dialog')
  const env = {
    ...kit, trusted, test, north, south, west, dialog, production: [north, south, west],
    summary: (state) => page.locator(`[data-rollout=${state}]`).waitFor(),
    states: () => page.locator('[data-target]').evaluateAll((all) => all.map((one) => `${one.dataset.target} ${one.dataset.state}`)),
    async create() {
      await kit.button('Select production').click()
      await page.getByLabel('Observation time in seconds').fill('1')
      await kit.look('rollout-new')
      await kit.button('Create rollout').click()
      await kit.button('Review and start…').click()
    },
    async promote() {
      await page.evaluate((to) => { location.hash = to }, `#/compare?a=${test.id}&b=${north.id}`)
      await page.getByText(`Staging at revision ${await test.revision()}, North at revision ${await north.revision()}`).waitFor()
      await kit.row(/orders\.accept/).getByRole('checkbox').check()
      if (await kit.row(/channel/).count()) await kit.row(/channel/).getByRole('checkbox').check()
      await page.getByRole('link', { name: 'Roll out…' }).click()
      await env.create()
    },
    async confirm(action, typed) {
      const confirm = dialog.getByRole('button', { name: action })
      await confirm.waitFor()
      await dialog.getByLabel(/^Type/).fill(typed)
      await confirm.click()
    },
  }
  try {
    await test.put({
      'variable/erp_url': { value: test.url },
      'security/erp': { type: 'basic', username: 'shop', password: 'Staging password' },
      'outgoing/erp': { url: { var: 'erp_url' }, allow: ['127.0.0.1'], security: 'erp' },
    })
    await test.deploy('orders', code('one'))
    await test.put({ 'channel/orders': { method: 'POST', path: '/orders', service: 'orders.accept' } })
    for (const one of env.production) await one.protect()
    for (const part of [first, outage, failure, upgrade]) await part(env)
  } finally {
    await kit.home()
    for (const one of sites) {
      await kit.app(`clusters/${one.id}`, { method: 'DELETE' })
      await one.up.stop()
    }
  }
}

/** Each cluster runs this version, and calls its own partner with its own password. */
async function expectVersion(version, ...sites) {
  for (const one of sites) assert.deepEqual(await one.order(), { version, partner: { name: one.name, login: `shop:${one.name} password` } })
}

async function first({ page, step, look, button, desktop, dialog, production, promote, confirm, summary }) {
  const enterValues = async () => {
    for (const one of production) {
      const section = dialog.getByRole('region', { name: one.name, exact: true })
      await section.getByLabel('erp_url', { exact: true }).fill(one.url)
      await section.getByLabel('security/erp /password', { exact: true }).fill(`${one.name} password`)
    }
    await dialog.getByRole('button', { name: 'Promote to 3 clusters' }).waitFor()
  }
  await step('without rollouts, the list says how to start one', async () => {
    await page.getByRole('link', { name: 'Rollouts', exact: true }).click()
    await page.getByText('No rollouts yet').waitFor()
    await look('rollouts-empty')
  })
  await step('the first promotion asks for the values of each cluster, and stores no secret in the app', async () => {
    await promote()
    await enterValues()
    await look('rollout-review')
    await confirm('Promote to 3 clusters', '3')
    await summary('done')
    await expectVersion('one', ...production)
    const folder = join(desktop.dir, 'rollouts')
    const stored = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8')).join('')
    assert.match(stored, /orders\.accept/)
    assert.doesNotMatch(stored, /password/)
  })
  await step('a rollback removes the promotion and its variables from every cluster', async () => {
    await button('Roll back…').click()
    await confirm('Roll back 3 clusters', '3')
    await summary('reverted')
    for (const one of production) assert.deepEqual((await one.api('state')).definitions.map(({ name }) => name), ['signalbox.echo'])
    await promote()
    await enterValues()
    await confirm('Promote to 3 clusters', '3')
    await summary('done')
  })
}

async function outage({ page, step, look, button, home, rig, desktop, dialog, test, north, south, west, promote, confirm, summary, states }) {
  await step('an offline cluster stays pending while the others get the new code in two waves', async () => {
    await test.deploy('orders', code('two'))
    await west.up.stop()
    await promote()
    await dialog.getByRole('region', { name: 'West', exact: true }).getByText('Not included in this run.').waitFor()
    await dialog.getByRole('region', { name: 'South', exact: true }).locator('[data-sign="+"]').getByText("version: 'two'").waitFor()
    await dialog.getByText('This run includes North, South. Not included: West.').waitFor()
    await confirm('Promote to 2 clusters', '2')
    await page.locator('[data-target=South][data-state=done]').waitFor()
    await summary('pending')
    assert.deepEqual(await states(), ['North done', 'South done', 'West pending'])
    await expectVersion('two', north, south)
    const [before, after] = await Promise.all([north, south].map(async (one) => Date.parse((await one.api('history?limit=1')).items[0].at)))
    assert.ok(after - before >= 1000, 'the second wave waited for the observation time')
    await look('rollout-pending')
  })
  await step('Home lists the alerts of all clusters, and their versions and backup ages', async () => {
    await home()
    await page.getByRole('row', { name: /North.*\d+\.\d+|North.*dev/ }).getByText('No backup').waitFor()
    await page.getByRole('tab', { name: /^Alerts/ }).click()
    await page.getByRole('row', { name: /West.*Critical/ }).waitFor()
    await look('home-alerts')
  })
  await step('after a restart of the app, the pending cluster gets the reviewed revision, not a later one', async () => {
    await test.deploy('orders', code('three'))
    await page.goto('about:blank')
    await desktop.stop()
    Object.assign(desktop, await rig.desktop(desktop.dir))
    await page.goto(desktop.link)
    await west.resume()
    await page.getByRole('link', { name: 'Rollouts (1 unfinished)' }).click()
    await look('rollouts')
    await page.getByRole('row', { name: /Clusters are pending/ }).getByRole('link').click()
    await page.locator('[data-target=West]').getByText(/^Last attempt: /).waitFor()
    await button('Review and continue…').click()
    await page.route(`**/clusters/${west.id}/v1/apply`, async (route) => {
      await route.fetch()
      await route.abort()
    }, { times: 1 })
    await confirm('Promote to 1 cluster', 'West')
    await page.locator('[data-target=West][data-state=interrupted]').getByText(/unknown whether the change was applied/).waitFor()
    await expectVersion('two', west)
  })
  await step('after a lost response, continuing finds the revision instead of applying it again', async () => {
    const revision = await west.revision()
    await button('Review and continue…').click()
    await confirm('Promote to 1 cluster', 'West')
    await summary('done')
    await page.locator('[data-target=West]').getByRole('link', { name: `Revision ${revision}` }).waitFor()
    assert.equal(await west.revision(), revision)
  })
}

async function failure({ page, step, look, app, button, dialog, test, north, south, west, promote, confirm, summary, states }) {
  await step('a new finding in the first wave stops the rollout', async () => {
    await test.deploy('orders', code('four', 'missing'))
    await promote()
    await confirm('Promote to 3 clusters', '3')
    await summary('failed')
    assert.deepEqual(await states(), ['North failed', 'South pending', 'West pending'])
    await page.locator('[data-target=North]').getByText(/The health check failed.*orders\.accept/).waitFor()
    await expectVersion('two', south, west)
    await look('rollout-failed')
  })
  await step('the review of an older rollout warns that a later one has changed the cluster', async () => {
    const here = page.url()
    const [, older] = (await app('rollouts')).body.items
    await app(`rollouts/${older.id}`, { method: 'PUT', body: { ...older, targets: [{ cluster: north.id, name: north.name, wave: 1, state: 'pending' }] } })
    await page.goto(here.replace(/[^/]+$/, older.id))
    await page.reload()
    await button('Review and start…').click()
    await dialog.getByText(/^The later rollout .* has already changed this cluster/).waitFor()
    await page.goto(here)
  })
  await step('a rollback undoes later changes only if the user agrees', async () => {
    await north.put({ 'cache/rates': {} })
    await button('Roll back…').click()
    await dialog.getByText('The cluster has been changed since the promotion.').waitFor()
    assert.ok(await dialog.getByRole('button', { name: 'Roll back 0 clusters' }).isDisabled())
    await dialog.getByLabel('Undo the later changes too').check()
    await look('rollout-rollback')
    await confirm('Roll back 1 cluster', 'North')
    await summary('reverted')
    await expectVersion('two', north)
  })
}

async function upgrade({ page, step, look, button, rig, node, trusted, north, west, create, confirm, summary, states }) {
  await step('an upgrade that a later wave rejects is retained by the first, and offers no rollback', async () => {
    const signature = join(rig.dir, basename(node) + '.minisig')
    writeFileSync(signature, trusted.sign(readFileSync(node)))
    await page.getByRole('link', { name: 'Rollouts', exact: true }).click()
    await page.getByRole('link', { name: 'Upgrade clusters…' }).click()
    const chooser = page.waitForEvent('filechooser')
    await button('Choose binaries…').click()
    await (await chooser).setFiles([node, signature])
    await create()
    await page.keyboard.press('Escape')
    await button('Skip: South').click()
    await button('Include: South').waitFor()
    await button('Review and continue…').click()
    await confirm('Upgrade 2 clusters', '2')
    await summary('failed')
    assert.deepEqual(await states(), ['North done', 'South skipped', 'West failed'])
    assert.equal((await north.api('upgrade/cluster')).state, 'done')
    assert.equal((await west.api('upgrade/cluster')).id, undefined)
    assert.equal(await button('Roll back…').count(), 0)
    await expectVersion('two', north)
    await look('rollout-upgrade')
  })
}
