// A hotfix in production: found on Home and copied back. Then a revert in the web console, and an outage.
import assert from 'node:assert/strict'
import { confirmConsequences, password, patience, watch } from './kit.mjs'
import { mergeRequest, orders } from './merge.mjs'
import { site } from './sites.mjs'

export default async function drift(kit) {
  const [test, plant] = [await site(kit, 'Staging'), await site(kit, 'Plant')]
  const env = {
    test, plant,
    cell: (of, text) => kit.page.locator(`.home-promotion[href="#/c/${of.id}/drift"]`, { hasText: text }),
    promote: async (answers) => plant.api('merge', { ...await mergeRequest(test), answers, reason: 'weekly release' }),
  }
  try {
    await test.deploy('orders', orders('one'))
    await test.put({ 'channel/orders': { method: 'POST', path: '/orders', service: 'orders.accept' }, 'channel/legacy': { path: '/legacy', service: 'orders.accept' } })
    await env.promote()
    for (const part of [hotfix, discard, revert, unavailable]) await part(kit, env)
  } finally {
    await kit.page.unrouteAll({ behavior: 'wait' })
    await kit.home()
    for (const { id } of (await kit.app('rollouts')).body.items) await kit.app(`rollouts/${id}`, { method: 'DELETE' })
    for (const one of [test, plant]) {
      await kit.app(`clusters/${one.id}`, { method: 'DELETE' })
      await one.up.stop()
    }
  }
}

async function hotfix({ page, step, look, button, ...kit }, { test, plant, cell, promote }) {
  await step('Home shows the release and the local changes, and one click their authors and reasons', async () => {
    await cell(plant, `StagingRevision ${await test.revision()}No local changes`).waitFor()
    await cell(test, 'None recorded').waitFor()
    await plant.api('deploy', { packages: [{ name: 'orders', files: { 'main.ts': { text: orders('hotfix') } } }], reason: 'rounding error' })
    await plant.patch('service/orders.accept', { timeout: '45s' })
    await kit.app(`clusters/${plant.id}/v1/definitions/channel/legacy`, { method: 'DELETE', headers: { 'If-Match': '"1"' } })
    await cell(plant, '3 local changes').waitFor()
    await look('drift-home')
    await button('1 changed locally').click()
    await cell(test).waitFor({ state: 'detached' })
    await cell(plant).click()
    await page.locator('.change', { hasText: /Package orders.*rounding erroradmin.*'one'.*'hotfix'/s }).waitFor()
    await kit.row(/Timeout default 45s .*admin/).waitFor()
    await look('drift')
    await kit.row(/Timeout default 45s/).getByRole('link', { name: `Revision ${await plant.revision() - 1} of Plant` }).waitFor()
  })
  await step('a viewer of the source gets the export command', async () => {
    const items = (await kit.app('clusters')).body.items
    items.find((one) => one.id === test.id).role = 'viewer'
    await page.route('**/api/clusters', (route) => route.fulfill({ json: { items } }))
    await page.reload()
    await page.locator('.drift .toolbar', { hasText: 'developer role' }).locator('.cli').click()
    await page.getByText('export --project hotfix').waitFor()
    await page.unroute('**/api/clusters')
  })
  await step('a hotfix that was retained in a conflict still shows its diff', async () => {
    await test.deploy('orders', orders('two'))
    await promote({ keep: ['package/orders'] })
    await page.reload()
    await page.locator('.change', { hasText: /does not store the promoted version.*'one'.*'hotfix'/s }).waitFor()
  })
  await step('only the hotfix is copied back, also after a rename in the source, and is no longer drift after the next promotion', async () => {
    await test.patch('service/orders.accept', { max_in_flight: 7 })
    await test.rename('channel/orders', 'shop')
    await plant.patch('channel/orders', { description: 'hotfix' })
    await kit.row(/Description default hotfix/).waitFor()
    await page.getByRole('link', { name: 'Promote back to Staging…' }).click()
    await button('Replace all values').click()
    // The answers survive a switch of the language.
    for (const [menu, language] of [['Menu', 'Deutsch'], ['Menü', 'English']]) {
      await page.getByRole('button', { name: menu, exact: true }).click()
      await page.getByRole('menuitemradio', { name: language }).click()
    }
    await button('Promote back to Staging').click()
    await kit.until(async () => (await test.order()).version === 'hotfix', 'Staging runs the hotfix')
    const { timeout, max_in_flight: limit } = await test.spec('service/orders.accept')
    assert.deepEqual([timeout, limit], ['45s', 7])
    assert.deepEqual([await test.names('channel'), (await test.spec('channel/shop')).description], [['legacy', 'shop'], 'hotfix'])
    await test.rename('channel/shop', 'orders')
    assert.deepEqual((await test.api('drift')).promotions, [], 'production has not become a source')
    await kit.home()
    await cell(plant, '4 local changes').waitFor()
    assert.deepEqual((await promote()).changes.flatMap((one) => one.diff.map(({ pointer }) => pointer)), ['/max_in_flight'])
    await cell(plant, `StagingRevision ${await test.revision()}1 local change`).waitFor()
  })
}

async function discard({ page, step, look, button, ...kit }, { plant, cell }) {
  await step('the local changes of one item are discarded, and the others remain', async () => {
    for (const description of ['first', 'second']) await plant.patch('channel/orders', { description })
    await cell(plant, '2 local changes').click()
    await page.locator('.change', { hasText: /Channel orders.*second/s }).getByRole('link', { name: 'Discard local changes…' }).click()
    await page.locator('[data-review=ready]').waitFor()
    await look('drift-discard')
    await button('Discard local changes').click()
    await page.getByRole('heading', { name: '1 local change' }).waitFor()
    assert.deepEqual([(await plant.spec('channel/orders')).description, (await plant.order()).version], ['hotfix', 'hotfix'])
    await kit.home()
  })
}

async function revert(kit, { test, plant, promote }) {
  await test.deploy('orders', orders('broken'))
  await test.patch('service/orders.accept', { timeout: '1m' })
  const { revision } = await promote()
  const context = await kit.browser.newContext({ ...kit.media, ignoreHTTPSErrors: true, viewport: { width: 1024, height: 768 }, locale: 'en-US' })
  context.setDefaultTimeout(patience)
  const [desktop, page] = [kit.page, await context.newPage()]
  watch(page, kit.broken)
  await confirmConsequences(page)
  kit.page = page
  await kit.step('the web console reverts a promotion, and asks again after a concurrent change', async () => {
    await page.goto(plant.up.control)
    await page.locator('input[autocomplete=username]').fill('admin')
    await page.locator('input[type=password]').fill(password)
    await page.keyboard.press('Enter')
    for (const name of ['Changes', 'Drift', 'Revert this promotion…']) await page.getByRole('link', { name, exact: true }).click()
    await page.waitForURL(new RegExp(`/drift/${revision}/revert$`))
    await page.locator('[data-review=ready]').waitFor()
    await plant.patch('service/orders.accept', { timeout: '50s' })
    const confirm = page.getByRole('button', { name: 'Revert on 1 cluster' })
    await confirm.click()
    await page.getByRole('radio', { name: 'Retain' }).check()
    assert.equal((await plant.order()).version, 'broken')
    await kit.look('drift-revert')
    await confirm.click()
    await page.getByRole('row', { name: /Timeout 45s 50s/ }).waitFor()
    await kit.until(async () => (await plant.order()).version === 'hotfix', 'the previous code runs')
    await kit.look('drift-console')
  }).finally(() => {
    kit.page = desktop
    return context.close()
  })
}

async function unavailable({ page, step, look, ...kit }, { test, plant, cell }) {
  await step('Home retains the drift of an offline cluster, and reports a failure', async () => {
    await cell(plant, '2 local changes').waitFor()
    await plant.up.stop()
    await page.route(`**/${test.id}/v1/drift`, (route) => route.fulfill({ status: 503, contentType: 'application/problem+json', json: { status: 503, code: 'unavailable', detail: 'the ODB is unavailable' } }))
    await page.reload()
    await cell(plant, '2 local changesas of').waitFor()
    await look('drift-offline')
    await cell(kit).click()
    await page.getByText('No promotion to this cluster is recorded').waitFor()
    await look('drift-empty')
    await kit.on(test.id, () => kit.at('/drift'))
    await page.getByRole('alert').getByText('the ODB is unavailable').waitFor()
  })
}
