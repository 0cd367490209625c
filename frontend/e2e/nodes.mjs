// Nodes: the picture, the table, drain with progress, a node that hangs and comes back, a
// rolling restart that is aborted and one to its end, joining. On a cluster of its own.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { request } from 'node:http'
import { join } from 'node:path'
import { until } from './kit.mjs'
import { expectCommand } from './command.mjs'

/** Begins a request that runs on a node until it is ended. */
function slowRequest(traffic) {
  const url = new URL('/demo/orders', traffic)
  const one = request(url, { method: 'POST', headers: { 'Content-Type': 'application/json', 'Transfer-Encoding': 'chunked' } })
  one.on('error', () => undefined)
  const answered = new Promise((resolve) => one.on('response', (answer) => {
    answer.resume()
    answer.on('end', () => resolve(answer.statusCode))
  }).on('close', () => resolve(undefined)))
  one.write('{"customer":')
  return { end: () => { one.end('"Ada","items":[]}'); return answered } }
}

export default async function nodes(kit) {
  const { page, step, look, at, button, heading, api } = kit
  const up = await kit.cluster({ nodes: 3, odb: 'replicated' })
  const id = await kit.add(up, 'Three nodes')
  await kit.on(id, () => run(kit, up, { page, step, look, at, button, heading, api }))
  await up.stop()
}

/** Changes what is saved of the cluster. */
async function save(kit, change) {
  const { name, urls, fingerprint } = (await kit.app('clusters')).body.items.find((one) => one.id === kit.id)
  const { status, body } = await kit.app(`clusters/${kit.id}`, { method: 'PUT', body: { name, urls, fingerprint, ...change } })
  assert.equal(status, 200, JSON.stringify(body))
}

async function run(kit, up, { page, step, look, at, button, heading, api }) {
  const names = up.nodes.map((node) => node.name)
  const card = (name) => page.locator(`.node-card[data-node="${name}"]`)
  await save(kit, { urls: up.nodes.map((node) => node.control) }) // the app fails over when the node that answers restarts
  const nodeOf = async (name) => (await api('nodes')).body.items.find((one) => one.name === name)
  await step('the picture shows three nodes, their links and that the cluster is whole', async () => {
    await at('/nodes')
    await heading('Nodes')
    for (const name of names) await card(name).waitFor()
    await page.getByText('The cluster is fully connected: 3 nodes').waitFor()
    await page.locator('.way-label', { hasText: 'ms' }).nth(2).waitFor()
    for (const name of names) await page.locator(`.node-card[data-node="${name}"][data-state="up"]`).waitFor()
    for (const name of names) {
      assert.match(await card(name).innerText(), /CPU\s+\d+%\s+Memory\s+[\d.]+ \w+\s+Disk\s+\d+%\s+Requests\/s\s+[\d.]+/)
      assert.deepEqual(await card(name).evaluate((one) => [one, ...one.children].filter((row) => row.scrollWidth > row.clientWidth).map((row) => row.textContent)), [])
    }
    await card(names[0]).getByText('Load balancing, Jobs, Services').waitFor()
    await look('nodes-picture')
  })
  await step('the nodes keep the ODB: what they promise, and how each one is', async () => {
    await page.getByRole('link', { name: '3 nodes store the configuration. The cluster tolerates one more failure.' }).click()
    await heading('Database')
    await page.getByRole('row', { name: / voter leader / }).waitFor()
    await until(async () => await page.getByRole('row', { name: / voter in sync now/ }).count() === 2, 'both followers are in sync')
    await look('nodes-odb')
    await at('/nodes')
  })
  await step('the table has the same, with more columns to choose', async () => {
    await page.getByRole('tab', { name: 'Table' }).click()
    for (const name of names) await page.getByRole('row', { name }).locator('.status-badge:not([data-state="unknown"], [data-state="unreachable"])').waitFor() // exactly one status
    await look('nodes-table')
  })
  const answering = (await api('nodes')).body.items.find((one) => one.local).name
  const others = names.filter((name) => name !== answering)
  const [first, second] = others
  await step('a node drains: what stops is said, what runs falls, and it comes back', async () => {
    const slow = slowRequest(up.nodes.find((node) => node.name === first).traffic)
    await until(async () => (await nodeOf(first)).in_flight > 0, 'the request runs')
    await page.getByRole('button', { name: `Actions for ${first}` }).click()
    await page.getByRole('menuitem', { name: 'Drain' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByText('1 in-flight request is allowed to finish').waitFor()
    await expectCommand(page, `signalbox nodes drain ${first}`)
    await look('nodes-drain')
    await dialog.getByRole('button', { name: 'Drain' }).click()
    const progress = page.locator('.drain', { hasText: first })
    await progress.getByText('1 request still in flight').waitFor()
    await page.getByRole('tab', { name: 'Topology' }).click()
    await page.locator(`.node-card[data-node="${first}"][data-rotation="draining"]`).waitFor()
    await card(first).getByText('Draining', { exact: true }).waitFor()
    await look('nodes-draining')
    await page.reload()
    await progress.getByText('1 request still in flight').waitFor()
    await slow.end()
    await progress.getByText('No running work').waitFor()
    await card(first).getByText('Drained', { exact: true }).waitFor()
    await page.locator(`.node-card[data-node="${first}"][data-health="warning"]`).waitFor()
    await progress.getByRole('button', { name: /Bring online/ }).click()
    await progress.waitFor({ state: 'detached' })
    await until(async () => (await nodeOf(first)).ready, 'it takes requests')
  })
  await step('several nodes at once, and the warning that nobody is left', async () => {
    await page.getByRole('tab', { name: 'Table' }).click()
    for (const name of names) await page.getByLabel(`Select ${name}`).click()
    await page.locator('.filter-bar').getByRole('button', { name: 'Maintenance' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByText('No other node is ready and online').waitFor()
    assert.equal(await dialog.getByText('Another node will take over').count(), 0)
    await look('nodes-last')
    await dialog.getByRole('button', { name: 'Cancel' }).click()
    await dialog.waitFor({ state: 'detached' })
  })
  await step('a node has its own page', async () => {
    await at(`/nodes/node/${first}`)
    await heading(new RegExp(`^${first}`))
    await page.getByText('Certificate expires').waitFor()
    await page.getByRole('heading', { name: 'Links' }).waitFor()
    await page.getByRole('cell', { name: second }).waitFor()
    await page.locator('.figure', { hasText: 'Disk' }).getByText(/ free$/).waitFor()
    await look('node')
  })
  await step('a node that hangs is unknown, with since when; killed, it is started again and returns', async () => {
    await at('/nodes')
    // A node that responds late is listed with PID 0, and a signal to that reaches the whole process group.
    const withPID = (name) => until(() => nodeOf(name).then((one) => one.pid > 0 && one), `the PID of ${name}`)
    const before = await withPID(second)
    const voter = await withPID(first)
    process.kill(before.pid, 'SIGSTOP')
    try {
      await page.locator(`.node-card[data-node="${second}"][data-state="unknown"]`).waitFor()
      await page.getByText('not responding and did not announce a shutdown').waitFor()
      assert.match(await card(second).innerText(), /Unknown\s+for \d+ s/)
      assert.doesNotMatch(await card(second).innerText(), /online/)
      await look('nodes-unknown')
      await at('/odb')
      await page.getByText(`Unavailable: ${second}. If any of`).waitFor()
      await page.getByRole('row', { name: new RegExp(`${second} voter Unreachable`) }).waitFor()
      await page.getByRole('link', { name: 'No fault tolerance' }).waitFor()
      await look('nodes-odb-missing')
      process.kill(voter.pid, 'SIGSTOP')
      await page.getByRole('alert').getByText('No quorum: configuration changes are blocked.').waitFor()
      await page.getByRole('link', { name: 'No quorum' }).waitFor()
      await page.getByRole('button', { name: 'Rescue the cluster' }).waitFor()
      await look('nodes-odb-lost')
      process.kill(voter.pid, 'SIGCONT')
      await page.getByText(`Unavailable: ${second}. If any of`).waitFor()
      await at('/nodes')
      await page.getByRole('tab', { name: 'Table' }).click()
      await page.getByRole('row', { name: new RegExp(`${second}.*Unknown.* for`) }).waitFor()
      await at(`/nodes/node/${second}`)
      await page.getByText('Node status is unavailable').waitFor()
      await page.locator('.findings [data-condition="node_down"]').waitFor()
      await look('node-unknown')
    } finally {
      process.kill(voter.pid, 'SIGCONT')
      process.kill(before.pid, 'SIGKILL')
    }
    await at('/nodes')
    await page.locator(`.node-card[data-node="${second}"][data-state="up"]:not([data-stale])`).waitFor()
    await until(async () => (await api('nodes')).body.items.every((one) => one.ready), 'all are ready again')
    assert.notEqual((await nodeOf(second)).pid, before.pid)
  })
  const restartIs = (state, seconds = 120) => page.locator(`[data-restart="${state}"]`).waitFor({ timeout: seconds * 1000 })
  await step('a rolling restart: the checks, the order, and its end by abort', async () => {
    const slow = slowRequest(up.nodes.find((node) => node.name === first).traffic)
    await until(async () => (await nodeOf(first)).in_flight > 0, 'the request runs')
    await at('/nodes')
    await page.getByRole('link', { name: 'Rolling restart' }).click()
    await heading('Rolling restart')
    await page.getByText('The responding nodes can reach each other').waitFor()
    assert.deepEqual(await page.locator('.steps li').evaluateAll((list) => list.map((one) => one.dataset.step)), [...others, answering])
    await look('restart-plan')
    await button('Restart 3 nodes').click()
    const dialog = page.getByRole('dialog')
    await expectCommand(page, 'signalbox restart --rolling --wait')
    await dialog.getByRole('button', { name: 'Restart 3 nodes' }).click()
    await restartIs('running')
    await page.locator(`[data-step="${first}"][data-state="draining"]`).getByText('1 request still in flight').waitFor()
    await look('restart-running')
    await button('Abort').click()
    await restartIs('aborted')
    await page.getByText('All nodes are back in their previous rotation state').waitFor()
    await look('restart-aborted')
    await slow.end()
    const all = (await api('nodes')).body.items
    assert.ok(all.every((one) => one.rotation === 'online'), JSON.stringify(all.map((one) => one.rotation)))
  })
  await step('a rolling restart to its end, over a reload of the page and the restart of the node that answers', async () => {
    const before = new Map((await api('nodes')).body.items.map((one) => [one.name, one.started]))
    const slow = slowRequest(up.nodes.find((node) => node.name === first).traffic) // holds the first step during the reload
    await until(async () => (await nodeOf(first)).in_flight > 0, 'the request runs')
    await button('Prepare another restart').click()
    await button('Restart 3 nodes').click()
    await page.getByRole('dialog').getByRole('button', { name: 'Restart 3 nodes' }).click()
    await page.locator(`[data-step="${first}"][data-now]`).waitFor()
    await page.reload()
    await restartIs('running')
    await slow.end()
    await page.locator(`[data-step="${second}"][data-now]`).waitFor()
    await restartIs('done')
    await page.getByText('all 3 nodes restarted').waitFor()
    await look('restart-done')
    const after = await until(async () => {
      const { status, body } = await api('nodes')
      return status === 200 && body.items.every((one) => one.ready) && body.items
    }, 'all respond again')
    for (const one of after) assert.notEqual(one.started, before.get(one.name), `${one.name} was restarted`)
  })
  await joins(kit, up, { page, step, look, at, button, heading, api })
  await step('in read-only mode nothing can be done to nodes', async () => {
    await save(kit, { read_only: true })
    await at('/nodes?tab=table')
    await page.getByRole('row', { name: new RegExp(first) }).waitFor()
    await page.getByText('Read-only', { exact: true }).waitFor()
    await page.getByRole('button', { name: `Actions for ${first}` }).waitFor({ state: 'detached' })
    assert.equal(await page.getByRole('button', { name: /Actions for/ }).count(), 0)
    assert.equal(await page.getByLabel(`Select ${first}`).count(), 0)
    assert.equal(await page.getByRole('link', { name: 'Add a node' }).count(), 0)
  })
}

async function joins(kit, up, { page, step, look, at, button, heading, api }) {
  await step('a join token is shown once, with the command for the box', async () => {
    await at('/nodes')
    await page.getByRole('link', { name: 'Add a node' }).click()
    await heading('Add a node')
    await look('join')
    await page.getByRole('textbox', { name: 'Note' }).fill('depot 4')
    await page.getByRole('switch', { name: /require administrator approval/ }).check({ force: true })
    await button('Create token').click()
    await page.getByRole('dialog').locator('pre').first().waitFor()
    const [line, start] = await page.getByRole('dialog').locator('pre').allInnerTexts()
    assert.match(line, /^runuser -u signalbox -- signalbox join \S+ --dir \/var\/lib\/signalbox$/)
    assert.equal(start, 'systemctl enable --now signalbox')
    await look('join-token')
    await page.getByRole('dialog').getByRole('button', { name: 'Close' }).last().click()
    await page.getByRole('row', { name: /valid.*requires approval.*1 of 1.*depot 4/ }).waitFor()
    const dir = join(up.dir, 'extra')
    const box = spawn(kit.node, ['join', line.split(' ').at(-3), '--dir', dir, '--node', 'extra', '--traffic', '127.0.0.1:0', '--control', '127.0.0.1:0', '--gossip', '127.0.0.1:0'], { stdio: ['ignore', 'pipe', 'pipe'] })
    let said = ''
    box.stdout.on('data', (text) => { said += text })
    box.stderr.on('data', (text) => { said += text })
    const joined = new Promise((resolve) => box.once('exit', resolve))
    process.once('exit', () => box.kill('SIGKILL'))
    const waiting = page.locator('[data-box="extra"]')
    await waiting.waitFor()
    const code = (await waiting.locator('.join-code').innerText()).trim()
    await until(async () => said.includes(code), 'the box shows its code')
    await look('join-waiting')
    await waiting.getByRole('button', { name: /Approve/ }).click()
    await page.getByRole('dialog').getByText('Does the new node show this code?').waitFor()
    await page.getByRole('dialog').getByRole('button', { name: 'Approve' }).click()
    assert.equal(await joined, 0, said)
    await page.locator('[data-came="extra"]').getByText('waiting for its first start').waitFor()
    await at('/nodes')
    await page.locator('.node-card[data-node="extra"]').getByText('joining').waitFor()
    assert.deepEqual((await api('status')).body.health.findings.filter((one) => one.name === 'extra'), [])
    await look('nodes-joining')
    await page.getByRole('link', { name: 'Add a node' }).click()
    const node = spawn(kit.node, ['run', '--dir', dir], { stdio: 'ignore' })
    try {
      await page.locator('[data-came="extra"] li[data-done]').nth(3).waitFor()
      await look('join-came')
      await at('/nodes')
      await page.locator('.node-card').nth(3).waitFor()
      await look('nodes-four')
      await at('/nodes/node/extra')
      await kit.choose('Remove')
      await page.getByRole('dialog').getByText('permanently evicted').waitFor()
      await look('node-remove')
      const ended = new Promise((resolve) => node.once('exit', resolve))
      await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click()
      assert.equal(await ended, 5)
      await heading('Nodes')
      await page.locator('.node-card[data-node="extra"]').waitFor({ state: 'detached' })
    } finally {
      node.kill('SIGKILL')
    }
    assert.equal((await api('nodes')).body.items.length, 3)
  })
  await step('a join token is revoked', async () => {
    const { body } = await api('join-tokens', { method: 'POST', body: { uses: 2 } })
    await at('/nodes/join')
    await page.getByRole('button', { name: `Revoke token ${body.id}` }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Revoke' }).click()
    await page.getByRole('cell', { name: body.id, exact: true }).waitFor({ state: 'detached' })
  })
}
