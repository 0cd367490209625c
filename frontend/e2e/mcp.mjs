// An administrator offers two services to AI agents, tries them, and approves a refund that an agent has requested.
import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import { listen } from './servers.mjs'

const code = `import { service, ServiceError, t, workflow } from "@signalbox/sdk";
const Order = t.object({ no: t.string({ doc: "The order number." }) });
export const status = service({ name: "shop.status", doc: "Looks up an <b>order</b> by its number.", input: Order, output: t.object({ total: t.string() }), handle(ctx, { no }) {
  if (no !== "4711") throw new ServiceError("shop.unknown", "there is no order " + no, 404);
  return { total: "39.80" };
} });
export const pay = service({ name: "shop.pay", input: Order, handle(ctx, { no }) { ctx.conn.http("bank").post("/refunds/" + no); } });
export const refund = workflow({ name: "shop.refund", input: Order, run(w, order) {
  const decision = w.wait(["approved", "rejected"], { ask: "Refund order " + order.no + "?" });
  if (decision?.name === "approved") w.step("pay", pay, order);
} });
`

/** Sends one request as an agent with this configuration, and returns its result. */
async function request({ url, headers }, method, params) {
  const response = await fetch(url, {
    method: 'POST', headers: { ...headers, 'Content-Type': 'application/json', 'Accept': 'application/json, text/event-stream' },
    body: JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }),
  })
  assert.equal(response.status, 200)
  return (await response.json()).result
}

/** Returns the API key. */
async function create({ page, step, look, at, button, heading }) {
  const dialog = page.getByRole('dialog')
  let key
  await step('an MCP channel is created from a list of services, with a new API key', async () => {
    await at('/d/channel')
    await page.getByRole('link', { name: 'New MCP channel for AI agents' }).click()
    await page.locator('#name').fill('agents')
    for (const name of ['shop.status', 'shop.refund']) {
      await page.getByRole('combobox', { name: 'Add a service' }).fill(name)
      await page.getByRole('option', { name }).click()
    }
    await page.getByRole('checkbox', { name: 'shop.status is read-only' }).check()
    await page.getByText('This service has no description').waitFor()
    await page.getByText('A tool that can change data requires').waitFor()
    await look('mcp-form')
    await button('Create an API key…').click()
    await button('Create').click()
    key = await dialog.locator('pre').textContent()
    await button('Done').click()
    assert.ok(!(await page.evaluate(() => JSON.stringify([localStorage, sessionStorage]))).includes(key), 'no draft has the key')
    await button('Review and save').click()
    await dialog.getByRole('button', { name: 'Save', exact: true }).click()
    await heading('agents')
  })
  return key
}

/** Returns the client configuration. */
async function inspect({ page, step, look, at, until, button }, key) {
  const tool = (name) => page.getByRole('group', { name, exact: true })
  async function copy() {
    await page.evaluate(() => navigator.clipboard.writeText(''))
    await page.locator('.mcp-client').getByRole('button', { name: 'Copy', exact: true }).click()
    return until(() => page.evaluate(() => navigator.clipboard.readText()), 'the configuration is copied')
  }
  let copied
  await step('the tools are shown as an agent sees them', async () => {
    await tool('shop_status').getByText('Looks up an <b>order</b> by its number.').waitFor()
    await tool('workflow_status').getByText('Added automatically').waitFor()
    await tool('shop_refund').getByText('Arguments and result').click()
    await tool('shop_refund').getByRole('cell', { name: 'request_id', exact: true }).waitFor()
    await look('mcp-tools')
  })
  await step('the new key is ready for a call and in the client configuration', async () => {
    await tool('shop_status').getByRole('button', { name: 'Try…' }).click()
    await page.getByRole('dialog').getByRole('textbox').first().fill('4711')
    await button('Call').click()
    await page.getByRole('dialog').getByText('39.80').waitFor()
    await button('Done').click()
    copied = await copy()
    await look('mcp-client')
    const { tools } = await request(JSON.parse(copied).mcpServers.agents, 'tools/list')
    assert.deepEqual(tools.map(({ name }) => name).sort(), ['shop_refund', 'shop_status', 'workflow_status'])
  })
  await step('the list names the services, and on a second visit the configuration has a placeholder', async () => {
    await at('/d/channel')
    const row = page.getByRole('row', { name: /agents.*shop\.status, shop\.refund/ })
    await row.waitFor()
    await look('mcp-list')
    await row.getByText('agents', { exact: true }).click()
    await page.getByText('Replace YOUR_API_KEY with').waitFor()
    assert.equal(await copy(), copied.replace(key, 'YOUR_API_KEY'))
  })
  return JSON.parse(copied).mcpServers.agents
}

async function call({ page, step, look, api, button, field, heading }, key) {
  const dialog = page.getByRole('dialog')
  const open = (name) => page.getByRole('group', { name, exact: true }).getByRole('button', { name: 'Try…' }).click()
  await step('a call passes the security of the channel, and shows a tool error', async () => {
    await open('shop_status')
    await field('/no').fill('1')
    await button('Call').click()
    await dialog.getByText('The credential is missing or wrong.').waitFor()
    await dialog.getByLabel('API key').fill(key)
    await button('Call again').click()
    await dialog.getByText('there is no order 1').waitFor()
    await button('Done').click()
  })
  await step('a repeated call starts no second run, and its result leads to To do', async () => {
    await open('shop_refund')
    await dialog.getByText('It can change data').waitFor()
    await field('/no').fill('4711')
    await button('Call').click()
    await button('Repeat with the same request_id').click()
    await dialog.getByText('This call reused its request_id.').waitFor()
    await dialog.getByText('An approval is waiting.').waitFor()
    assert.equal((await api('workflow-runs?workflow=shop.refund')).body.items.length, 1)
    await look('mcp-call')
    await dialog.getByRole('link', { name: 'Open To do' }).click()
    await heading('To do')
  })
}

async function approve({ page, step, until }, client, refunds) {
  const use = async (name, values) => (await request(client, 'tools/call', { name, arguments: values })).structuredContent
  const question = (no) => page.getByRole('listitem').filter({ hasText: `Refund order ${no}?` }).last()
  await step('the bank receives one refund, and only the approved one', async () => {
    const { workflow, id } = await use('shop_refund', { no: '4712', request_id: 'ticket-88' })
    assert.equal((await use('shop_refund', { no: '4712', request_id: 'ticket-88' })).id, id)
    await until(async () => (await use('workflow_status', { workflow, id })).state === 'waiting', 'the run waits')
    await page.reload()
    await question('4711').waitFor()
    await question('4712').getByRole('button', { name: 'Approve' }).click()
    assert.deepEqual(refunds, [])
    await page.getByRole('dialog').getByRole('button', { name: 'Approve' }).click()
    await until(async () => (await use('workflow_status', { workflow, id })).state === 'done', 'the agent sees the end of its run')
    assert.deepEqual(refunds, ['/refunds/4712'])
  })
}

async function convert({ page, step, at, button, field, heading, api }, post) {
  await step('the service of a channel that changes to MCP becomes its tool', async () => {
    await post('definitions/channel', { name: 'lookup', spec: { path: '/lookup', service: 'shop.status' } })
    await at('/d/channel/lookup?tab=form')
    await heading('lookup')
    await field('/body').click()
    await page.getByRole('option', { name: 'MCP' }).click()
    await page.getByRole('checkbox', { name: 'shop.status is read-only' }).check()
    await button('Review and save').click()
    await page.getByRole('dialog').getByRole('button', { name: 'Save', exact: true }).click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    assert.deepEqual((await api('definitions/channel/lookup')).body.spec.mcp, { tools: [{ service: 'shop.status', read_only: true }] })
  })
}

export default async function mcp(kit) {
  const refunds = []
  const bank = await listen(createServer(({ method, url }, response) => {
    if (method === 'POST') refunds.push(url)
    response.end('{}')
  }))
  const up = await kit.cluster({ demo: false })
  const id = await kit.add(up, 'Shop')
  async function post(path, body) {
    const response = await kit.api(path, { method: 'POST', body })
    assert.ok(response.status < 300, JSON.stringify(response.body))
  }
  try {
    await kit.on(id, async () => {
      await post('definitions/outgoing', { name: 'bank', spec: { url: `http://127.0.0.1:${bank}`, allow: ['127.0.0.1'] } })
      await post('deploy', { packages: [{ name: 'shop', files: { 'main.ts': { text: code } } }] })
      await kit.until(async () => (await kit.api('services/shop.refund')).body?.running, 'the services run')
      const key = await create(kit)
      const client = await inspect(kit, key)
      await call(kit, key)
      await approve(kit, client, refunds)
      await convert(kit, post)
    })
  } finally {
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await up.stop()
  }
}
