// An action happens once and reports its result, after a double click or a lost response.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { ok, password, until } from './kit.mjs'

/** The service fails while the key "actions/broken" exists. It counts its successful calls. */
const code = `import { service, ServiceError, workflow } from "@signalbox/sdk";
export const buy = workflow({ name: "actions.buy", id: (order: any) => order.no, run(w) {
  return w.wait(["rejected", "approved"], { timeout: "72h", ask: "Buy it?" });
} });
export const book = service({ name: "actions.book", handle(ctx) {
  if (ctx.kv.get("actions/broken")) throw new ServiceError("actions.closed", "the books are closed", 422);
  ctx.kv.increment("actions/booked");
} });
`

/** Forwards TCP to a node. While `dropping` is set, it discards what the node sends; `cut` closes all connections. */
async function droppingProxy(target) {
  const { hostname, port } = new URL(target)
  const sockets = new Set()
  const proxy = {
    dropping: false,
    cut() {
      for (const socket of sockets) socket.destroy()
      proxy.dropping = false
    },
  }
  const server = createServer((client) => {
    const node = connect(Number(port), hostname)
    for (const [socket, other] of [[client, node], [node, client]]) {
      sockets.add(socket)
      socket.on('error', () => undefined).on('close', () => { sockets.delete(socket); other.destroy() })
    }
    client.pipe(node)
    node.on('data', (bytes) => { if (!proxy.dropping) client.write(bytes) })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  return Object.assign(proxy, { url: `https://127.0.0.1:${server.address().port}`, stop: () => { proxy.cut(); server.close() } })
}

export default async function actions(kit) {
  const up = await kit.cluster({ demo: false })
  const direct = await kit.add(up, 'Direct')
  const saved = await ok(kit.app(`clusters/${direct}`))
  const proxy = await droppingProxy(saved.urls[0])
  const { id } = await ok(kit.app('clusters', { method: 'POST', body: { name: 'Proxied', urls: [proxy.url], fingerprint: saved.fingerprint, environment: 'test' } }))
  await ok(kit.app(`clusters/${id}/sign-in`, { method: 'POST', body: { account: 'admin', password } }))
  const api = (path, init) => ok(kit.app(`clusters/${direct}/v1/${path}`, init))
  try {
    await api('deploy', { method: 'POST', body: { packages: [{ name: 'actions', files: { 'index.ts': { text: code } } }] } })
    await kit.on(id, async () => {
      await doubleClicks(kit, api)
      await lostResponses(kit, api, proxy)
      await narrowWindow(kit)
    })
  } finally {
    await kit.home()
    for (const one of [id, direct]) await kit.app(`clusters/${one}`, { method: 'DELETE' })
    proxy.stop()
    await up.stop()
  }
}

const openTodo = (page, id) => page.evaluate((to) => { location.hash = to }, `#/todo?cluster=${id}`)

async function doubleClicks({ page, step, id }, api) {
  await step('a double click opens a dialog, and another confirms it once', async () => {
    await api('services/actions.buy/invoke', { method: 'POST', body: { no: 'P1' } })
    const signals = []
    const count = (request) => { if (request.url().endsWith('/workflow-runs/signal') && !request.postDataJSON().dry_run) signals.push(request) }
    page.on('request', count)
    await openTodo(page, id)
    await page.getByRole('button', { name: 'Approve' }).first().dblclick()
    const confirm = page.getByRole('dialog').getByRole('button', { name: 'Approve', disabled: false })
    await confirm.waitFor()
    assert.equal(signals.length, 0)
    await confirm.dblclick()
    await until(async () => (await api('workflow-run?workflow=actions.buy&id=P1&content=false')).state === 'done', 'the run continues')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    page.off('request', count)
    assert.equal(signals.length, 1)
  })
}

async function lostResponses({ page, step, look, id }, api, proxy) {
  const dialog = page.getByRole('dialog')
  const unresolved = async () => (await api('messages?unresolved=true')).items.length
  /** Opens the dialog that resends two failed messages, and returns its button. */
  const prepare = async () => {
    await api('kv/actions%2Fbroken', { method: 'PUT', body: { value: true } })
    for (const no of [1, 2]) await api('topics/books/publish', { method: 'POST', body: { body: { no } } })
    await until(async () => await unresolved() === 2, 'both messages fail')
    await api('kv/actions%2Fbroken', { method: 'DELETE' })
    await openTodo(page, id)
    await page.reload()
    await page.getByRole('button', { name: /^Resend/ }).first().click()
    return dialog.getByRole('button', { name: 'Resend', exact: true, disabled: false })
  }
  const resendWithoutResponse = async (button) => {
    await button.waitFor()
    proxy.dropping = true
    await button.click()
    await until(async () => await unresolved() === 0, 'both messages are delivered')
    proxy.cut()
  }
  const finish = async (result, total) => {
    await dialog.getByText(result).waitFor()
    assert.equal((await api('kv/actions%2Fbooked')).value, total)
    await page.keyboard.press('Escape')
  }
  await api('definitions/channel', { method: 'POST', body: { name: 'books', spec: { transport: 'topic', topic: { name: 'books' }, service: 'actions.book', attempts: 1 } } })
  await step('a resend whose response is lost reports its result', async () => {
    await resendWithoutResponse(await prepare())
    await finish('2 of 2 messages done.', 2)
  })
  await step('without the stored response, the outcome is unknown, and trying again repeats nothing', async () => {
    await page.route('**/v1/responses/*', (route) => route.fulfill({ status: 404, json: { code: 'not_found' } }), { times: 1 })
    await resendWithoutResponse(await prepare())
    await dialog.getByText('The outcome is unknown').waitFor()
    assert.doesNotMatch(await dialog.innerText(), /0 of 0/)
    await look('actions-unknown')
    await dialog.getByRole('button', { name: 'Try again' }).click()
    await finish('No message was left to resend.', 4)
  })
}

async function narrowWindow({ page, step, shots, heading }) {
  await step('in a narrow window, the sidebar leaves the width to the screen', async () => {
    await page.setViewportSize({ width: 420, height: 768 })
    await page.locator('.nav').getByRole('link', { name: 'Changes' }).click()
    await heading('History')
    const { width } = await page.locator('.nav').boundingBox()
    if (shots) await page.screenshot({ path: `${shots}/actions-narrow.png` })
    await page.setViewportSize({ width: 1024, height: 768 })
    assert.ok(width <= 60, `the sidebar is ${width} pixels wide`)
  })
}
