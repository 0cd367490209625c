// The guided integration on an empty cluster, in the browser and for every combination through the API; and the demo's traffic.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { runnerImport } from 'vite'
import { until } from './kit.mjs'
import { hasPython } from './rig.mjs'

export default async function guide(kit) {
  await firstIntegration(kit)
  await demo(kit)
}

async function firstIntegration(kit) {
  const up = await kit.cluster({ demo: false })
  const received = []
  const server = createServer((request, response) => void text(request).then((body) => {
    if (request.method === 'POST') received.push({ url: request.url, body })
    return response.end()
  })).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const id = await kit.add(up, 'Guide')
  const env = { ...kit, up, received, remote: `http://127.0.0.1:${server.address().port}` }
  try {
    await kit.on(id, async () => {
      await restToSQL(env)
      await collisions(env)
      await otherSources(env)
      await editorTemplate(env)
      await combinations(env)
    })
  } finally {
    server.closeAllConnections()
    server.close()
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await up.stop()
  }
}

/** Uses a node of its own, because the traffic leaves failures behind. That node has no Python. */
async function demo(kit) {
  const { page, step, look, at, api, button } = kit
  const program = join(kit.rig.dir, 'without-python')
  writeFileSync(program, `#!/bin/sh\nexec '${resolve(kit.node)}' "$@" --python=\n`, { mode: 0o755 })
  const up = await kit.cluster({ program })
  const id = await kit.add(up, 'Demo')
  await kit.on(id, async () => {
    await step('demo traffic starts from the overview and continues on another page', async () => {
      await at('')
      await button('Start traffic').click()
      await page.getByRole('timer').getByText(/Stops automatically in [0-5]:\d\d/).waitFor()
      await look('demo-traffic')
      await at('/guide')
      await until(async () => (await ok(api('messages?unresolved=true&service=demo.returns.create'))).items.length > 0, 'a return fails')
    })
    await step('the guide says why Python is unavailable', async () => {
      await page.getByText('Not available on this cluster').waitFor()
      assert.ok(await page.getByRole('radio', { name: 'Python' }).isDisabled())
    })
    await step('demo traffic stops from the overview', async () => {
      await at('')
      await button('Stop traffic').click()
      await button('Start traffic').waitFor()
    })
  })
  await kit.home()
  await kit.app(`clusters/${id}`, { method: 'DELETE' })
  await up.stop()
}

const choose = (page, name) => page.getByRole('radio', { name, exact: true }).check()
const fill = (page, label, value) => page.getByLabel(label, { exact: true }).fill(value)
const shell = async (command, cwd) => (await promisify(execFile)('sh', ['-c', command], { cwd })).stdout

async function ok(request) {
  const { status, body } = await request
  assert.ok(status < 300, `${status} ${JSON.stringify(body)}`)
  return body
}

const reader = `import { service } from '@signalbox/sdk'
export const rows = service({ name: 'e2e.rows', handle: (ctx, { connection, table }: any) => ctx.conn.sql(connection).query('SELECT payload FROM "' + table + '"') })`

async function payloads({ api }, connection, table) {
  const { status, body } = await api('services/e2e.rows/invoke', { method: 'POST', body: { connection, table } })
  return status === 200 ? body.map((row) => JSON.parse(row.payload)) : []
}

async function restToSQL(env) {
  const { page, step, look, at, api, button, heading, up } = env
  await step('an empty cluster leads to the guide, whose defaults create a protected endpoint', async () => {
    await at('')
    await page.locator('.demo-first').waitFor()
    assert.equal(await button('Start traffic').count(), 0, 'only the demo has traffic')
    await look('overview-empty')
    await page.locator('.demo-first').getByRole('link', { name: 'New integration' }).click()
    await page.locator('.guide-preview').getByText('orders.sqlite').waitFor()
    await page.getByText('Checking availability').waitFor({ state: 'detached' })
    assert.equal(await page.getByRole('radio', { name: 'Python' }).isEnabled(), hasPython)
    await look('guide')
    await button('Create integration').click()
    await heading('orders is ready')
    await button('Send test request').click()
    await page.locator('.guide-response').getByText('stored').waitFor()
    await page.locator('.recent-messages tbody tr').first().waitFor()
    await look('guide-result')
  })
  await step('the displayed key and curl command store a row, and a call without the key is rejected', async () => {
    const key = await page.getByLabel('API key', { exact: true }).textContent()
    const curl = await page.locator('.endpoint pre').textContent()
    assert.match(await shell(`${key}\n${curl}`), /"stored"/)
    assert.equal((await fetch(up.traffic + '/orders', { method: 'POST', body: '{}' })).status, 401)
    await ok(api('deploy', { method: 'POST', body: { packages: [{ name: 'e2e', files: { 'rows.ts': { text: reader } } }] } }))
    assert.equal((await payloads(env, 'orders.db', 'orders')).length, 2)
    await page.getByRole('link', { name: 'Edit code' }).click()
    await page.locator('.cm-content').getByText('"orders.store"').waitFor()
  })
}

async function collisions(env) {
  const { page, step, look, at, api, button, heading, up } = env
  await step('a name in use is rejected, and a failure midway leaves nothing behind', async () => {
    await at('/guide')
    await fill(page, 'Name', 'orders')
    await page.getByText('orders already exists').waitFor()
    await fill(page, 'Name', 'group') // also a reserved word of SQL
    await choose(page, 'Public')
    await page.getByText('Anyone who can reach the traffic port').waitFor()
    await fill(page, 'Path', '/group/{unclosed')
    await button('Create integration').click()
    await page.getByText('All earlier steps were undone').waitFor()
    for (const path of ['outgoing/group.db', 'service/group.store', 'channel/group']) assert.equal((await api(`definitions/${path}`)).status, 404, path)
    await look('guide-failed')
  })
  await step('the corrected form creates a public endpoint on an existing connection', async () => {
    await fill(page, 'Path', '/group')
    await page.getByRole('combobox', { name: 'Connection' }).click()
    await page.getByRole('option', { name: 'orders.db' }).click()
    await button('Create integration').click()
    await heading('group is ready')
    const input = { note: `'); DROP TABLE "group"; --` }
    assert.equal((await fetch(up.traffic + '/group', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(input) })).status, 200)
    assert.deepEqual(await payloads(env, 'orders.db', 'group'), [input])
  })
}

async function otherSources({ page, step, at, api, button, heading, up, received, remote }) {
  await step('the displayed command drops a file, which reaches an HTTP API', async () => {
    await button('Create another').click()
    await fill(page, 'Name', 'prices')
    for (const card of ['Files', 'HTTP API', ...(hasPython ? ['Python'] : [])]) await choose(page, card)
    await fill(page, 'Watched folder', "it's $new")
    await fill(page, 'URL', remote + '/prices')
    await button('Create integration').click()
    await heading('prices is ready')
    await until(() => existsSync(join(up.dir, 'files', "it's $new")), 'the folder exists')
    await shell(await page.locator('.guide-result .command pre').textContent(), up.dir)
  })
  await step('an existing service gets only a job', async () => {
    await at('/guide?service=orders.store&source=schedule')
    await heading('Add a source to orders.store')
    const { revision } = await ok(api('status'))
    await button('Create job').click()
    await button('Run now').click()
    await page.locator('.guide-response').getByText('stored').waitFor()
    assert.equal((await ok(api('status'))).revision, revision + 1)
    assert.deepEqual(JSON.parse((await until(() => received.find((one) => one.url === '/prices'), 'the file is forwarded')).body), { message: 'Hello' })
  })
}

async function editorTemplate({ page, step, at, button }) {
  await step('a new package in the editor starts from the SQL template', async () => {
    await at('/package')
    await page.getByRole('combobox', { name: 'Template' }).click()
    await page.getByRole('option', { name: 'Insert into a SQL table' }).click()
    await fill(page, 'Package name', 'Audit trail')
    await button('Start from the template').click()
    await page.locator('.cm-content').getByText('"orders.db"').waitFor()
    await page.getByText(/compiles and loads/).waitFor()
  })
}

/** Sends one message through the source of a combination. */
async function send({ api, up }, { name, source }, input) {
  if (source === 'schedule') return ok(api(`jobs/${name}/run`, { method: 'POST', body: {} }))
  if (source === 'topic') return ok(api(`topics/${name}/publish`, { method: 'POST', body: { body: input, id: '../odd id ż' } }))
  if (source === 'file') {
    await until(() => existsSync(join(up.dir, 'files', `${name}-in`)), 'the folder exists')
    return writeFileSync(join(up.dir, 'files', `${name}-in`, 'a.json'), JSON.stringify(input))
  }
  const response = await fetch(`${up.traffic}/${name}`, { method: 'POST', headers: { 'Content-Type': 'application/json', 'X-API-Key': 'e2e-api-key' }, body: JSON.stringify(input) })
  return assert.equal(response.status, 200, await response.text())
}

/** What has arrived at the target of a combination. */
async function arrived(env, { name, target }) {
  if (target === 'sql') return payloads(env, `${name}.db`, name)
  if (target === 'http') return env.received.filter((one) => one.url === `/${name}`).map((one) => JSON.parse(one.body))
  if (target === 'file') {
    const folder = join(env.up.dir, 'files', `${name}-out`)
    return (existsSync(folder) ? readdirSync(folder) : []).filter((file) => /^\w+\.json$/.test(file)).map((file) => JSON.parse(readFileSync(join(folder, file), 'utf8')))
  }
  const message = (await ok(env.api(`messages?service=${name}.respond`))).items[0]
  return message ? [JSON.parse((await ok(env.api(`messages/${message.id}/content`))).output.text).received] : []
}

async function combinations(env) {
  const { step, api, remote } = env
  await step('combinations of source, language and target deliver their messages', async () => {
    const { module: { initialChoices, planOf, sources } } = await runnerImport(join(import.meta.dirname, '../src/screens/guide/plan.ts'), { configFile: false })
    const targets = ['sql', 'http', 'file', 'respond']
    // The code depends on the language and the target, and the trigger on the source. The short form pairs each language with each of both.
    const targetsOf = (turn) => (env.short ? [targets[turn % targets.length]] : targets)
    const all = sources.flatMap((source, i) => ['typescript', ...(hasPython ? ['python'] : [])].flatMap((language, j) => targetsOf(i + j).map((target) => {
      const name = `${source}_${language}_${target}`
      return { ...initialChoices(name, 'UTC'), source, language, target, url: `${remote}/${name}`, rule: { cron: '0 0 29 2 *' } }
    })))
    const inputOf = ({ name }) => ({ name, text: `"'\\ \${x} ż` })
    const plans = all.map((choices) => planOf(choices, 'e2e-api-key', inputOf(choices)))
    const definitions = [...plans.flatMap((plan) => [...plan.prerequisites, plan.trigger]), { kind: 'monitoring', name: 'main', spec: { messages: { keep: 'all', content: 'all' } } }]
    await ok(api('deploy', { method: 'POST', body: { packages: plans.map((plan) => plan.code) } }))
    await ok(api('apply', { method: 'POST', body: { documents: definitions.map((one) => ({ name: 'guide.json', text: JSON.stringify(one) })) } }))
    for (const choices of all) await send(env, choices, inputOf(choices))
    for (const choices of all) {
      const messages = await until(async () => { const list = await arrived(env, choices); return list.length > 0 && list }, `${choices.name} delivers`)
      assert.deepEqual(messages, [inputOf(choices)], choices.name)
    }
  })
}
