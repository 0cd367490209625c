// Promotions and upgrades of three production clusters in waves, with an outage, a failure and a restart of the app.
import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { reviewPage, site } from './sites.mjs'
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
  const env = {
    ...kit, ...reviewPage(page), trusted, test, north, south, west, production: [north, south, west],
    states: () => page.locator('[data-target]').evaluateAll((all) => all.map((one) => `${one.dataset.target} ${one.dataset.state}`)),
    async create() {
      await kit.button('Select production').click()
      await page.getByLabel('Observation time in seconds').fill('0')
      await kit.look('rollout-new')
      await kit.button('Save and continue').click()
    },
    /** Later promotions start with the clusters, waves and observation time of the first. */
    async promote(create = () => kit.button('Save and continue').click()) {
      await page.evaluate((to) => { location.hash = to }, `#/compare?a=${test.id}&b=${north.id}`)
      await page.getByText(`Staging at revision ${await test.revision()}, North at revision ${await north.revision()}`).waitFor()
      await page.getByRole('link', { name: 'Promote to several clusters…' }).click()
      await create()
      await env.planned()
    },
    /** Handles each request that ends an observation, so that calls count however slow the machine is. */
    beforeResult: (one, handle) => page.route(`**/clusters/${one.id}/v1/verify`, (route) => (route.request().postDataJSON().checkpoint ? handle(route) : route.continue())),
    withTraffic: (one) => env.beforeResult(one, async (route) => {
      await one.order()
      await route.continue()
    }),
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
    for (const part of [first, outage, failure, revert, upgrade]) await part(env)
  } finally {
    await page.unrouteAll({ behavior: 'ignoreErrors' })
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

async function first({ page, step, look, button, desktop, production, north, south, west, create, promote, enter, planned, confirm, summary, states, withTraffic }) {
  await step('without rollouts, the list says how to start one', async () => {
    await page.locator('.nav').getByRole('link', { name: 'Promotions' }).click()
    await page.getByText('No promotions yet').waitFor()
    await look('rollouts-empty')
  })
  await step('clusters with their own values share one plan, and a wave without calls waits', async () => {
    await promote(create)
    for (const one of production) {
      await enter(one, 'variable/erp_url', one.url)
      await enter(one, 'security/erp/password', `${one.name} password`)
    }
    await planned()
    await page.getByRole('region', { name: 'North, South, West' }).waitFor()
    await look('rollout-review')
    await confirm('Promote to 3 clusters', '3')
    await summary('unverified')
    assert.deepEqual(await states(), ['North unverified', 'South pending', 'West pending'])
    assert.deepEqual(await south.names('channel'), [])
    await look('rollout-unverified')
  })
  await step('calls or the administrator let it continue, and the app stores no secret or value', async () => {
    await withTraffic(north)
    await withTraffic(south)
    await button('Verify again').click()
    await page.getByText('The change is not verified on West.').waitFor()
    await page.locator('[data-target=North]').getByText('Verification passed').waitFor()
    const accepted = page.waitForResponse(`**/clusters/${west.id}/v1/verify/accept`)
    await button('Accept and continue').click()
    assert.equal((await accepted).status(), 204)
    await summary('done')
    await withTraffic(west)
    await expectVersion('one', ...production)
    const folder = join(desktop.dir, 'rollouts')
    const stored = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8')).join('')
    assert.match(stored, /orders\.accept/)
    assert.doesNotMatch(stored, /(Staging|North|South|West) password|sealed:(?!existing)|http:\/\/127/)
  })
}

async function outage({ page, step, look, button, home, rig, desktop, test, north, south, west, item, promote, confirm, summary, states }) {
  await step('an offline cluster stays pending while the others get the new code in two waves', async () => {
    await test.deploy('orders', code('two'))
    await test.put({ 'cache/debug': {} })
    await west.up.stop()
    await promote()
    await page.getByRole('region', { name: 'North, South' }).locator('[data-sign="+"]').getByText("version: 'two'").waitFor()
    await item('cache/debug').getByRole('checkbox').uncheck()
    await page.getByText('Not included: West.').waitFor()
    await look('rollout-offline')
    await confirm('Promote to 2 clusters', '2')
    await summary('pending')
    assert.deepEqual(await states(), ['North done', 'South done', 'West pending'])
    await expectVersion('two', north, south)
    await page.getByText('Observation time: 0 s.').waitFor()
    await look('rollout-pending')
  })
  await step('Home lists the alerts of all clusters, and their versions and backup ages', async () => {
    await home()
    await page.getByRole('row', { name: /North.*\d+\.\d+|North.*dev/ }).getByText('No backup').waitFor()
    await page.getByRole('tab', { name: /^Problems/ }).click()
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
    await page.getByRole('link', { name: 'Promotions 1 unfinished' }).click()
    await look('rollouts')
    await page.getByRole('row', { name: /Clusters are pending/ }).getByRole('link').click()
    await page.locator('[data-target=West]').getByText(/^Last attempt: /).waitFor()
    await page.route(`**/clusters/${test.id}/v1/**`, (route) => route.abort())
    await button('Review and continue…').click()
    await item('cache/debug').getByText(/^Deselected or postponed for North.*South/).waitFor()
    for (const text of ['Answer the conflicts of West.', 'No earlier wave runs these changes: Cache debug.']) await page.getByText(text).waitFor()
    await item('cache/debug').getByLabel('Decide next time').check()
    await page.route(`**/clusters/${west.id}/v1/history?*`, (route) => route.abort(), { times: 1 })
    await page.route(`**/clusters/${west.id}/v1/responses/*`, (route) => route.fulfill({ status: 404, json: { code: 'not_found' } }), { times: 1 })
    await page.route(`**/clusters/${west.id}/v1/merge`, (route) => route.fetch().then(() => route.abort()), { times: 1 })
    await confirm('Promote to 1 cluster', 'West')
    await page.locator('[data-target=West][data-state=interrupted]').getByText(/unknown whether the change was applied/).waitFor()
    await page.unroute(`**/clusters/${test.id}/v1/**`)
    await expectVersion('two', west)
    for (const one of [north, south, west]) assert.deepEqual(await one.names('cache'), [])
  })
  await step('after a lost response, continuing finds the revision and verifies it', async () => {
    const revision = await west.revision()
    await button('Review and continue…').click()
    await confirm('Promote to 1 cluster', 'West')
    await summary('done')
    for (const text of [`Revision ${revision}`, 'Verification passed']) await page.locator('[data-target=West]').getByText(text).waitFor()
    assert.equal(await west.revision(), revision)
  })
}

async function failure({ page, step, look, app, until, button, test, north, south, west, item, promote, confirm, summary, states, beforeResult }) {
  await step('calls that fail while the page is closed stop the rollout', async () => {
    await test.deploy('orders', code('four', 'missing'))
    await promote()
    let observing = false
    await beforeResult(north, () => { observing = true })
    await page.locator('[data-cluster=West]').getByRole('checkbox').uncheck()
    await confirm('Promote to 2 clusters', '2')
    await until(() => observing, 'the checkpoint is stored')
    await page.reload()
    await north.order()
    await beforeResult(north, (route) => route.continue())
    await page.locator('[data-target=West]').getByText('Deselected in the last review.').waitFor()
    await button('Review and continue…').click()
    await confirm('Promote to 2 clusters', '2')
    await summary('failed')
    assert.deepEqual(await states(), ['North failed', 'South untouched', 'West untouched'])
    await page.locator('[data-target=North]').getByText('Service orders.accept 0 completed, 1 failed').waitFor()
    await expectVersion('two', south, west)
    await look('rollout-failed')
    await until(async () => (await north.api('messages?outcome=failed')).items.length > 0, 'the failed message is stored')
    await page.getByRole('listitem').filter({ hasText: 'Service orders.accept' }).getByRole('link', { name: '1 failed' }).click()
    await page.getByRole('row', { name: /orders\.accept/ }).first().waitFor()
    await page.goBack()
  })
  await step('an older rollout is a conflict on a cluster that has a later one', async () => {
    const here = page.url()
    const [, older] = (await app('rollouts')).body.items
    await app(`rollouts/${older.id}`, { method: 'PUT', body: { ...older, targets: [{ cluster: north.id, name: north.name, wave: 1, state: 'pending' }] } })
    await page.goto(here.replace(/[^/]+$/, older.id))
    await page.reload()
    await button('Review and start…').click()
    await item('source').getByLabel('Promote the older revision').waitFor()
    await page.goto(here)
  })
  await step('the failure also holds the next rollout, which has nothing to apply there', async () => {
    const [here, revision] = [page.url(), await north.revision()]
    await promote()
    await confirm('Promote to 3 clusters', '3')
    await summary('unverified')
    await page.locator('[data-target=North]').getByRole('link', { name: `Revert revision ${revision}…` }).waitFor()
    for (const text of [/^An earlier promotion failed here/, 'A verification has failed on North.']) await page.getByText(text).waitFor()
    await expectVersion('two', south, west)
    await page.goto(here)
    await summary('failed')
  })
}

async function revert({ page, step, look, button, north, item, planned, confirm, summary }) {
  await step('a revert retains a secret that was replaced afterwards', async () => {
    await north.patch('security/erp', { password: 'replaced' })
    await button('Revert…').click()
    await planned()
    await item('package/orders').locator('[data-sign="+"]').getByText("version: 'two'").waitFor()
    await look('rollout-revert')
    await confirm('Revert on 1 cluster', 'North')
    await summary('reverted')
    await page.locator('[data-target=North]').getByRole('link', { name: 'Show unresolved messages' }).waitFor()
    assert.deepEqual(await north.order(), { version: 'two', partner: { name: 'North', login: 'shop:replaced' } })
    await north.patch('security/erp', { password: 'North password' })
  })
}

async function upgrade({ page, step, look, button, rig, node, trusted, north, west, create, confirm, summary, states }) {
  await step('an upgrade that a later wave rejects is retained by the first, and offers no revert', async () => {
    await page.unrouteAll({ behavior: 'ignoreErrors' }) // with any route, the test's process receives each uploaded binary
    const signature = join(rig.dir, basename(node) + '.minisig')
    writeFileSync(signature, trusted.sign(readFileSync(node)))
    await page.locator('.nav').getByRole('link', { name: 'Promotions' }).click()
    await page.getByRole('link', { name: 'Upgrade clusters…' }).click()
    const chooser = page.waitForEvent('filechooser')
    await button('Choose binaries…').click()
    await (await chooser).setFiles([node, signature])
    await create()
    await button('Skip: South').click()
    await button('Include: South').waitFor()
    await button('Review and continue…').click()
    await confirm('Upgrade 2 clusters', '2')
    await summary('failed')
    assert.deepEqual(await states(), ['North done', 'South skipped', 'West failed'])
    assert.equal((await north.api('upgrade/cluster')).state, 'done')
    assert.equal((await west.api('upgrade/cluster')).id, undefined)
    assert.equal(await button('Revert…').count(), 0)
    await expectVersion('two', north)
    await look('rollout-upgrade')
  })
}
