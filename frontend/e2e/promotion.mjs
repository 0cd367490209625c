// Promotion from a test cluster to a protected production cluster, each of which calls its own partner.
import assert from 'node:assert/strict'
import { site } from './sites.mjs'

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
  const dialog = page.getByRole('dialog')
  const env = {
    ...kit, test, prod, dialog,
    confirm: dialog.getByRole('button', { name: /^Copy \d+ definitions? to Production/ }),
    async compare(key, at = '') {
      await page.evaluate((to) => { location.hash = to }, `#/compare?a=${test.id}&b=${prod.id}&only=${encodeURIComponent(key)}${at && `&at=${at}`}`)
      await page.getByText(`Staging at revision ${at || await test.revision()}, Production at revision ${await prod.revision()}`).waitFor()
      return page.getByRole('region', { name: key })
    },
    async open(key, at) {
      await (await env.compare(key, at)).getByRole('button', { name: 'Copy 1 definition to Production' }).click()
      await dialog.getByLabel(/Type.*Production/i).fill('Production')
    },
    async copy() {
      await env.confirm.click()
      await dialog.getByText(/Copied as one change/).waitFor()
      await dialog.getByRole('button', { name: 'Close' }).last().click()
    },
  }
  try {
    await prepare(env)
    for (const part of [first, codeChange, fields, earlierRevision]) await part(env)
  } finally {
    await kit.home()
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
    'outgoing/erp': { url: { var: 'erp_url' }, retries: { var: 'retries' }, allow: ['127.0.0.1'], security: 'erp', headers: { 'X-Api-Key': 'staging key' } },
    'outgoing/archive': { url: test.url, allow: ['127.0.0.1'], timeout: '3s' },
    'dictionary/countries': { table: 'erp,shop\nPL,Poland\n' },
  })
  await test.deploy('erp', erp)
  await test.deploy('orders', code('one'))
  await test.put({
    'channel/orders': { method: 'POST', path: '/orders', service: 'orders.accept' },
    'channel/audit': { transport: 'topic', topic: { name: 'accepted' }, service: 'erp.audit' },
  })
  await prod.put({ 'variable/site': { value: 'live' } })
  await prod.protect()
}

const expected = (version) => ({ version, site: 'live', country: 'Poland', partner: { name: 'Production', login: 'shop:live password', key: 'live key' } })

async function first({ page, step, look, test, prod, dialog, confirm, open, copy, compare }) {
  const fill = (label, text) => dialog.getByLabel(label, { exact: true }).fill(text)
  const before = await prod.revision()
  await step('a channel brings what its code uses, and the target\'s missing values are required', async () => {
    await open('channel/orders')
    await dialog.getByText(/^4 values are still required/).waitFor()
    const included = await dialog.getByText(/^Includes \d+ dependencies/).textContent()
    for (const key of ['service/erp.send', 'outgoing/erp', 'security/erp', 'dictionary/countries', 'channel/audit', 'outgoing/archive']) assert.ok(included.includes(key), `${key} in ${included}`)
    await dialog.getByText(/orders\.archive \(main\.ts:6\) computes a name/).waitFor()
    assert.equal(await dialog.getByLabel('erp_url', { exact: true }).inputValue(), '')
    assert.equal(await dialog.getByLabel('site', { exact: true }).count(), 0, 'the target has this variable')
    assert.ok(await confirm.isDisabled())
    await look('promotion-needs')
  })
  await step('an invalid value is rejected with its field', async () => {
    await fill('erp_url', prod.url)
    await fill('retries', 'many')
    await fill('security/erp /password', 'live password')
    await fill('outgoing/erp /headers/X-Api-Key', 'live key')
    await fill('outgoing/archive /url', prod.url)
    await dialog.getByRole('alert').getByText(/outgoing\/erp \/retries/).waitFor()
    assert.ok(await confirm.isDisabled())
    assert.equal(await prod.revision(), before)
  })
  await step('code, definitions and variables arrive in one revision, and each cluster calls its own partner', async () => {
    await fill('retries', '1')
    await copy()
    assert.equal(await prod.revision(), before + 1)
    assert.deepEqual(await prod.order(), expected('one'))
    assert.equal((await test.order()).partner.name, 'Staging')
    assert.equal((await prod.spec('variable/retries')).value, 1)
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify([localStorage, sessionStorage])), /live (password|key)/)
    await compare('outgoing/archive')
    await page.getByRole('button', { name: '1 different' }).waitFor() // the address that was entered
    assert.equal(await page.getByRole('button', { name: /only in/ }).count(), 0)
  })
}

async function fields({ page, step, look, test, prod, dialog, open, copy, compare }) {
  await step('a second copy retains the target\'s address, and copies only the selected fields', async () => {
    await test.patch('outgoing/archive', { timeout: '7s', description: 'only for tests' })
    await open('outgoing/archive')
    await dialog.getByText('Production retains its value of 1 field: outgoing/archive /url').waitFor()
    await dialog.getByText('Select fields and dependencies').click()
    await dialog.getByLabel('outgoing/archive /description').uncheck()
    await dialog.getByText(/retains its values of 2 fields/).waitFor()
    await look('promotion-fields')
    await copy()
    const { url, timeout, description } = await prod.spec('outgoing/archive')
    assert.deepEqual({ url, timeout, description }, { url: prod.url, timeout: '7s', description: undefined })
  })
  await step('with a variable for every address, the comparison is empty after a promotion', async () => {
    await test.patch('outgoing/archive', { url: { var: 'erp_url' } })
    await test.patch('security/erp', { password: 'another staging password', description: 'rotated' })
    await open('service/orders.archive')
    await copy()
    await open('channel/orders')
    await copy()
    await compare('')
    await page.getByText('Staging and Production are identical').waitFor()
    assert.deepEqual(await prod.order(), expected('two'))
  })
}

async function showsSourceDiff(scope) {
  await scope.locator('.source-change [data-sign="-"]').getByText("version: 'one'").waitFor()
  await scope.locator('.source-change [data-sign="+"]').getByText("version: 'two'").waitFor()
  assert.doesNotMatch(await scope.innerText(), /[0-9a-f]{64}/)
}

async function codeChange({ page, step, look, at, on, test, prod, dialog, confirm, open, copy, compare }) {
  await step('a code change is a source diff in the comparison and in the plan, with the same colors', async () => {
    await test.deploy('orders', code('two'))
    const detail = await compare('service/orders.accept')
    await showsSourceDiff(detail)
    assert.equal(await detail.locator('td.new').textContent(), (await test.spec('service/orders.accept')).hash.slice(0, 12))
    await look('promotion-compare')
    await open('channel/orders')
    await showsSourceDiff(dialog)
    await look('promotion-plan')
  })
  await step('if the target changes during the review, nothing is applied until the new plan is confirmed', async () => {
    await prod.patch('dictionary/countries', { table: 'erp,shop\nPL,Polska\n' })
    await confirm.click()
    await dialog.getByText('Production changed in the meantime').waitFor()
    await dialog.getByText(/^Includes.*dictionary\/countries/).waitFor()
    assert.equal((await prod.order()).version, 'one')
    await copy()
    assert.deepEqual(await prod.order(), expected('two'))
  })
  await step('History shows the source diff', async () => {
    await on(prod.id, async () => at(`/history/${await prod.revision()}`))
    await page.getByRole('button', { name: 'Show changes' }).click()
    await showsSourceDiff(dialog)
    await page.keyboard.press('Escape')
  })
}

async function earlierRevision({ page, step, test, prod, dialog, open, copy }) {
  await step('an earlier revision is promoted with what its own code used, and one rollback undoes it', async () => {
    await test.put({ 'cache/rates': {}, 'variable/region': { value: 'test' } })
    await test.deploy('orders', code('three').replace("ctx.publish('accepted', {})", "ctx.cache('rates').get(ctx.variable('region'))"))
    const revision = await test.revision()
    await test.deploy('orders', code('four'))
    const before = await prod.revision()
    await open('channel/orders', revision)
    await dialog.getByText(/^Includes.*cache\/rates/).waitFor()
    await dialog.getByLabel('region', { exact: true }).fill('eu')
    await copy()
    assert.deepEqual(await prod.order(), expected('three'))
    await prod.api('rollback', { revision: await prod.revision() - 1 })
    assert.deepEqual((await prod.api(`diff?from=${before}`)).changes, [])
    assert.deepEqual(await prod.order(), expected('two'))
    await page.getByRole('row', { name: /rates.*only in Staging/ }).waitFor()
  })
}
