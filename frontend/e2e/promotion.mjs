// Promotion from a test cluster to a protected production cluster, each of which calls its own partner.
import assert from 'node:assert/strict'
import { reviewPage, site } from './sites.mjs'

const code = (version) => `import { service } from '@signalbox/sdk'
export const accept = service({ name: 'orders.accept', handle: (ctx) => {
  ctx.publish('accepted', {})
  return { version: '${version}', site: ctx.variable('site'), partner: ctx.invoke('erp.send', {}), country: ctx.dictionary('countries').translate({ from: 'erp', to: 'shop', code: 'PL' }) }
} })
export const archive = service({ name: 'orders.archive', handle: (ctx, input: any) => [ctx.conn.http('archive').get('/').status, ctx.conn.http(input.other).get('/').status] })
`
const erp = `import { service } from '@signalbox/sdk'
export const send = service({ name: 'erp.send', handle: (ctx) => ctx.conn.http('erp').get('/').json })
export const audit = service({ name: 'erp.audit', handle: () => ({}) })
`

export default async function promotion(kit) {
  const { page } = kit
  const [test, prod] = [await site(kit, 'Staging'), await site(kit, 'Production')]
  const env = {
    ...kit, ...reviewPage(page), test, prod,
    async compare(key, at = '') {
      await page.evaluate((to) => { location.hash = to }, `#/compare?a=${test.id}&b=${prod.id}&only=${encodeURIComponent(key)}${at && `&at=${at}`}`)
      await page.getByText(`Staging at revision ${at || await test.revision()}, Production at revision ${await prod.revision()}`).waitFor()
      return page.getByRole('region', { name: key.replace('/', ' ') })
    },
    async open(key, at) {
      await (await env.compare(key, at)).getByRole('button', { name: 'Promote 1 definition to Production' }).click()
      await env.planned()
    },
    async copy(state = 'done') {
      await page.getByLabel('Observation time in seconds').fill('0')
      await page.getByLabel('Continue if not verified').check()
      await env.confirm('Promote to 1 cluster', 'Production')
      await env.summary(state)
    },
  }
  try {
    await prepare(env)
    for (const part of [first, hotfix, renameAndDelete, earlierRevision]) await part(env)
  } finally {
    await kit.home()
    for (const { id } of (await kit.app('rollouts')).body.items) await kit.app(`rollouts/${id}`, { method: 'DELETE' })
    await page.reload()
    for (const one of [test, prod]) {
      await kit.app(`clusters/${one.id}`, { method: 'DELETE' })
      await one.up.stop()
    }
  }
}

async function prepare({ test, prod }) {
  await test.put({
    'variable/erp_url': { value: test.url }, 'variable/site': { value: 'test' }, 'variable/retries': { value: 2 },
    'security/erp': { type: 'basic', username: 'shop', password: 'staging password' },
    'outgoing/erp': { url: { var: 'erp_url' }, retries: { var: 'retries' }, allow: ['127.0.0.1'], security: 'erp', headers: { 'X-Api-Key': 'staging key', 'X-Tenant': 'secret:staging tenant' } },
    'outgoing/archive': { url: test.url, allow: ['127.0.0.1'], timeout: '3s' },
    'dictionary/countries': { table: 'erp,shop\nPL,Poland\n' },
  })
  await test.deploy('erp', erp)
  await test.deploy('orders', code('one'))
  await test.put({
    'channel/orders': { method: 'POST', path: '/orders', service: 'orders.accept' },
    'channel/audit': { transport: 'topic', topic: { name: 'accepted' }, service: 'erp.audit' },
    'channel/legacy': { transport: 'topic', topic: { name: 'accepted' }, service: 'erp.send', enabled: false },
    'channel/debug': { path: '/debug', service: 'erp.audit' },
  })
  await prod.put({ 'variable/site': { value: 'live' }, 'cache/own': {} })
  await prod.protect()
}

const expected = (version) => ({ version, site: 'live', country: 'Poland', partner: { name: 'Production', login: 'shop:live password', key: 'live key' } })

async function first({ page, step, look, button, test, prod, copy, compare, enter, planned }) {
  const before = await prod.revision()
  await step('a whole cluster is reviewed, and the values that the target lacks are required', async () => {
    await compare('')
    await button('Promote all changes…').click()
    await page.getByText('Enter 2 variables: erp_url, retries').waitFor()
    await page.getByText(/^Connection archive gets the source’s .*URL/).waitFor()
    await look('promotion-values')
    await enter(prod, 'variable/erp_url', prod.url)
    await enter(prod, 'variable/retries', 'many')
    await enter(prod, 'security/erp/password', 'live password')
    await enter(prod, 'outgoing/erp/headers.X-Api-Key', 'live key')
    await enter(prod, 'outgoing/erp/headers.X-Tenant', 'live tenant')
    await enter(prod, 'outgoing/archive/url', prod.url)
    await page.getByLabel(/^Type/).fill('Production')
    await planned()
    await page.getByRole('alert').getByText(/Connection erp › retries/).waitFor()
    assert.ok(await button('Promote to 1 cluster').isDisabled())
  })
  await step('what is selected arrives in one revision, and each cluster calls its own partner', async () => {
    await enter(prod, 'variable/retries', '1')
    await page.getByRole('checkbox', { name: 'channel/debug', exact: true }).uncheck()
    await copy()
    assert.equal(await prod.revision(), before + 1)
    assert.deepEqual(await prod.order(), expected('one'))
    assert.equal((await test.order()).partner.name, 'Staging')
    assert.deepEqual(await prod.names('channel'), ['audit', 'legacy', 'orders'])
    assert.equal((await prod.spec('variable/retries')).value, 1)
    assert.doesNotMatch(JSON.stringify(await prod.api('state')) + await page.evaluate(() => JSON.stringify([localStorage, sessionStorage])), /live (password|key|tenant)/)
  })
}

async function showsSourceDiff(scope, before) {
  await scope.locator('.source-change [data-sign="-"]').getByText(`version: '${before}'`).waitFor()
  await scope.locator('.source-change [data-sign="+"]').getByText("version: 'two'").waitFor()
  assert.doesNotMatch(await scope.innerText(), /[0-9a-f]{64}/)
}

async function hotfix({ page, step, look, at, on, button, test, prod, item, open, copy, compare, confirm, summary }) {
  await step('the review shows conflicts, risks, code, other changes and what is retained, in that order', async () => {
    await test.deploy('orders', code('two'))
    await test.patch('outgoing/archive', { url: `${test.url}/v2`, timeout: '7s', description: 'only for tests' })
    await test.patch('channel/orders', { description: 'Accepts orders' })
    await prod.patch('outgoing/archive', { timeout: '9s', enabled: false })
    await showsSourceDiff(await compare('service/orders.accept'), 'one')
    await page.getByRole('row', { name: /archive.*Conflict/ }).waitFor()
    assert.ok(await page.getByRole('grid').evaluate((grid) => grid.offsetWidth <= grid.parentElement.clientWidth), 'the table fits the window')
    await look('promotion-compare')
    await open('channel/orders')
    assert.deepEqual(await page.locator('.review h3').allTextContents(), ['Conflicts', 'Risks', 'Integrations and code', 'Other changes', 'Retained (2)'])
    await showsSourceDiff(page.locator('.review'), 'one')
    await page.getByText(/orders\.archive \(main\.ts:6\) computes a name/).waitFor()
    await look('promotion-review')
  })
  await step('a hotfix during the review is not overwritten, and the next review names its reason', async () => {
    await item('outgoing/archive/timeout').getByLabel('Retain').check()
    await item('outgoing/archive/description').getByRole('checkbox').uncheck()
    await page.locator('[data-review=ready] [data-cluster=Production]').getByText('Ready').waitFor()
    await prod.deploy('orders', code('hotfix'), 'wrong VAT')
    await copy('pending')
    await page.getByText(/changed after the review/).waitFor()
    assert.deepEqual(await prod.order(), expected('hotfix'))
    await button('Review and start…').click()
    await item('package/orders').getByText(/by admin.*wrong VAT/).waitFor()
    await showsSourceDiff(item('package/orders'), 'hotfix')
  })
  await step('only what the answers chose is copied', async () => {
    await item('package/orders').getByLabel('Use the version of Staging').check()
    await item('outgoing/archive/timeout').getByLabel('Retain').check()
    await look('promotion-conflict')
    await confirm('Promote to 1 cluster', 'Production')
    await summary('done')
    assert.deepEqual(await prod.order(), expected('two'))
    assert.deepEqual(await prod.spec('outgoing/archive'), { url: prod.url, allow: ['127.0.0.1'], timeout: '9s', enabled: false })
    await on(prod.id, async () => at(`/history/${await prod.revision()}`))
    await button('Show changes').click()
    await showsSourceDiff(page.getByRole('dialog'), 'hotfix')
    await page.keyboard.press('Escape')
  })
}

async function renameAndDelete({ page, step, look, button, row, test, prod, open, copy, compare, planned }) {
  await step('selecting only what the target created itself plans nothing', async () => {
    await test.rename('channel/audit', 'journal')
    await test.remove('channel/legacy')
    await open('cache/own')
    await page.getByText(/^Not deleted: Cache own/).waitFor()
    assert.equal(await page.locator('[data-item]').count(), 0)
  })
  const promoteAll = async () => {
    await compare('')
    for (const name of [/audit.*Rename/, /legacy.*Delete/, /own.*Retain/]) await row(name).getByRole('checkbox').check()
    await button('Promote 3 definitions to Production').click()
  }
  await step('a deletion is rejected while its channel has a backlog', async () => {
    await promoteAll()
    await page.getByText(/waiting messages of legacy \(3\) without a consumer/).first().waitFor()
    assert.ok(await button('Promote to 1 cluster').isDisabled())
    const { id } = await prod.api('definitions/channel/legacy')
    await prod.api(`subscriptions/${id}/purge`, {})
  })
  await step('a selected rename retains the ID, and the deletion follows the purge', async () => {
    const { id } = await prod.api('definitions/channel/audit')
    await promoteAll()
    await planned()
    await look('promotion-rename')
    await copy()
    assert.deepEqual([await prod.names('channel'), await prod.names('cache')], [['journal', 'orders'], ['own']])
    assert.equal((await prod.api('definitions/channel/journal')).id, id)
  })
}

async function earlierRevision({ step, test, prod, open, copy, enter }) {
  await step('an earlier revision is promoted with what its own code used', async () => {
    await test.put({ 'cache/rates': {}, 'variable/region': { value: 'test' } })
    await test.deploy('orders', code('three').replace("ctx.publish('accepted', {})", "ctx.cache('rates').get(ctx.variable('region'))"))
    const revision = await test.revision()
    await test.deploy('orders', code('four'))
    await open('channel/orders', revision)
    await enter(prod, 'variable/region', 'eu')
    await copy()
    assert.deepEqual(await prod.order(), expected('three'))
    assert.deepEqual(await prod.names('cache'), ['own', 'rates'])
  })
}
