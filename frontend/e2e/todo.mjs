// An operator completes an approval, an unknown outcome and failed messages in the to-do list.
import assert from 'node:assert/strict'
import { repairs } from './todorepairs.mjs'

const code = `import { service, ServiceError, workflow } from "@signalbox/sdk";
export const buy = workflow({ name: "todo.buy", id: (order: any) => order.no, run(w, order: any) {
  return w.wait(["rejected", "approved"], { timeout: "72h", ask: "Buy <b>" + order.no + "</b>?" });
} });
export const pay = service({ name: "todo.pay", handle(ctx) {
  ctx.once("todo/A1", () => { throw new ServiceError("todo.late", "no reply", 504); });
} });
export const book = service({ name: "todo.book", handle(ctx, input: any) {
  if (typeof input.amount !== "number") throw new ServiceError("todo.amount", "the amount is not a number", 422);
} });
`

const channelOf = (name) => ({ kind: 'channel', name, spec: { transport: 'topic', topic: { name }, service: name, attempts: 1 } })

async function approvals({ page, step, look, at, api, heading, until }, post, card) {
  const run = async (id) => (await api(`workflow-run?workflow=todo.buy&id=${id}&content=false`)).body
  const entry = (id) => card('approval').getByRole('listitem').filter({ hasText: `Buy <b>${id}</b>?` })
  await step('the overview, the sidebar and the tab title show what waits', async () => {
    await at('')
    await page.getByRole('link', { name: 'Settle: todo.pay: 1 unknown outcome' }).waitFor()
    await page.getByRole('link', { name: 'Decide: todo.buy: 2 approvals' }).waitFor()
    await until(async () => Number(/^\((\d+)/.exec(await page.title())?.[1]) >= 3, 'the tab title counts the items')
    await look('todo-overview')
    await page.getByRole('navigation').getByRole('link', { name: /^To do/ }).click()
    await heading('To do')
  })
  await step('an approval shows its question, and is completed in place', async () => {
    await entry('P1').waitFor()
    await look('todo')
    await entry('P1').getByRole('button', { name: 'Approve' }).click()
    await page.getByRole('dialog').getByText('Buy <b>P1</b>?').waitFor()
    await look('todo-approval')
    await page.getByRole('dialog').getByRole('button', { name: 'Approve' }).click()
    await until(async () => (await run('P1')).state === 'done', 'the run continues')
  })
  await step('a second response is explained as a conflict', async () => {
    await entry('P2').getByRole('button', { name: 'Reject' }).click()
    await page.getByRole('dialog', { name: 'Reject' }).waitFor()
    await post('workflow-runs/signal', { runs: [{ workflow: 'todo.buy', id: 'P2' }], signal: 'approved' })
    await page.getByRole('dialog').getByRole('button', { name: 'Reject' }).click()
    await page.getByText('Someone has already decided').waitFor()
    await page.keyboard.press('Escape')
    assert.deepEqual((await run('P2')).events.filter(({ kind }) => kind === 'signal').map(({ name }) => name), ['approved'])
  })
}

async function messages({ page, step, look, at, button }, card) {
  await step('the primary action of a group follows its cause', async () => {
    await at('/messages?view=groups')
    const group = (text) => page.locator('.failure-group', { hasText: text })
    await group('todo.book').getByRole('button', { name: 'Correct…' }).waitFor()
    await group('todo.pay').getByRole('link', { name: 'Settle' }).waitFor()
    assert.equal(await page.getByRole('link', { name: 'Fix', exact: true }).count(), 0)
    await group('todo.pay').getByRole('link', { name: 'Settle' }).click()
  })
  await step('an unknown outcome is settled without JSON, which completes its message', async () => {
    await card('outcome').getByRole('button', { name: 'It happened' }).click()
    await look('todo-settle')
    await button('Record decision').click()
    await page.locator('tr[data-outcome="done"]').waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('link', { name: 'Show all items' }).click()
  })
  await step('a message with bad data is corrected', async () => {
    await card('failed_messages').getByRole('button', { name: 'Correct…' }).click()
    await page.getByLabel('Corrected input').fill('{"amount": 12}')
    await page.getByRole('dialog').locator('button[type="submit"]').click()
    await card('failed_messages').waitFor({ state: 'detached' })
  })
}

async function linkedItem({ page, step, look, api, app, until }, post, id) {
  const status = page.getByRole('status').filter({ hasText: 'is no longer open' })
  await step('the link of an alert opens its item, and says when it is resolved', async () => {
    await post('topics/todo.book/publish', { body: { amount: 'none' } })
    const item = await until(async () => (await api('todo')).body.items.find((one) => one.service === 'todo.book'), 'the message fails')
    const { fingerprint } = (await app('clusters')).body.items.find((one) => one.id === id)
    await page.evaluate((to) => { location.hash = to }, '#/open?' + new URLSearchParams({ ca: fingerprint, at: `/todo?item=${item.id}` }).toString())
    await page.locator('.todo-card[aria-current]', { hasText: 'todo.book: 1 failed message' }).waitFor()
    assert.equal(await status.count(), 0)
    await look('todo-linked')
    await post('messages/discard', { ids: [item.failure.sample.id] })
    await status.waitFor()
    await look('todo-linked-resolved')
    await page.evaluate(() => { location.hash = '#/todo' })
  })
}

async function laterMessages({ page, step, api, until }, post, card) {
  const dialog = page.getByRole('dialog')
  const unresolved = async () => (await api('messages?unresolved=true&service=todo.book')).body.items.map(({ id }) => id)
  async function fail() {
    const before = await unresolved()
    await post('topics/todo.book/publish', { body: { amount: 'none' } })
    return until(async () => (await unresolved()).find((id) => !before.includes(id)), 'the message fails')
  }
  await step('a message that fails while the dialog is open is not discarded', async () => {
    await fail()
    await page.reload()
    await card('failed_messages').getByRole('button', { name: 'Discard…' }).click()
    const later = await fail()
    await dialog.getByRole('button', { name: 'Discard', exact: true }).click()
    await dialog.waitFor({ state: 'detached' })
    assert.deepEqual(await unresolved(), [later])
    await post('messages/discard', { ids: [later] })
  })
}

export default async function todo(kit) {
  const { page, step, look, api, until } = kit
  const up = await kit.cluster({ demo: false })
  const id = await kit.add(up, 'Depot')
  const post = async (path, body) => assert.ok((await api(path, { method: 'POST', body })).status < 300, path)
  const card = (kind) => page.locator(`.todo-card[data-kind="${kind}"]`, { hasText: 'Depot' })
  try {
    await kit.on(id, async () => {
      await post('deploy', { packages: [{ name: 'todo', files: { 'main.ts': { text: code } } }] })
      await post('apply', { documents: [{ name: 'todo.json', text: JSON.stringify(['todo.pay', 'todo.book'].map(channelOf)) }] })
      for (const no of ['P1', 'P2']) await post('services/todo.buy/invoke', { no })
      for (const topic of ['todo.pay', 'todo.book']) await post(`topics/${topic}/publish`, { body: { amount: 'zwölf' } })
      await until(async () => (await api('todo')).body.items.reduce((sum, one) => sum + one.count, 0) === 4, 'all four things wait')
      await approvals(kit, post, card)
      await messages(kit, card)
      await laterMessages(kit, post, card)
      await linkedItem(kit, post, id)
      await repairs({ ...kit, up, post, card })
    })
    await step('the link of a notification opens the items of its cluster', async () => {
      const { cluster_id: own } = (await kit.app(`clusters/${id}/v1/status`)).body
      await page.evaluate((to) => { location.hash = to }, `#/todo?cluster=${own.slice(0, 16)}`)
      await until(async () => await page.getByRole('combobox', { name: 'Cluster' }).inputValue() === id, 'the cluster is selected')
    })
    await step('an unreachable cluster does not count as having nothing to do', async () => {
      await page.getByRole('combobox', { name: 'Cluster' }).selectOption(id)
      await page.getByText('Nothing to do here').waitFor()
      await up.stop()
      await page.getByText('The cluster is unreachable, so its current items are unknown.').waitFor()
      assert.equal(await page.getByText('Nothing to do').count(), 0)
      await page.getByRole('img', { name: /there may be more/ }).waitFor()
      await look('todo-unreachable')
      await kit.home()
      await kit.row(/Depot/).getByRole('link', { name: 'Unknown' }).waitFor()
      await look('todo-home')
    })
  } finally {
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await up.stop()
  }
}
