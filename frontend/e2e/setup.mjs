// Hosts that are waiting for setup become a cluster, join it, replace a node and restore its backup.
// The short form omits the replacement.
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { password } from './kit.mjs'

const passphrase = 'correct horse battery staple'

/** Starts `run --setup`. The default address is that of build/ownnet, on which a host announces itself. */
export async function waitingHost(kit, name, stops, address = '192.0.2.1') {
  const dir = join(kit.rig.dir, `host-${name}`)
  const args = ['run', '--setup', '--dir', dir, '--traffic', '127.0.0.1:0', '--control', `${address}:0`]
  const child = spawn(kit.node, args, { stdio: ['ignore', 'ignore', 'pipe'] })
  const exited = once(child, 'exit')
  const stop = () => { child.kill('SIGKILL'); return exited }
  stops.push(stop)
  let log = ''
  child.stderr.on('data', (text) => { log += text })
  const link = await kit.until(() => /signalbox:\/\/setup\S+(?=\n)/.exec(log)?.[0], 'the host prints its link')
  return { dir, link, stop, query: new URL(link).searchParams }
}

export default async function setup(kit) {
  const stops = []
  try {
    const startHost = (name) => waitingHost(kit, name, stops)
    const hosts = await createAndJoin(kit, startHost)
    if (!kit.short) hosts.second = await replace(kit, startHost, hosts.second)
    await restore(kit, startHost, hosts)
  } finally {
    await Promise.all(stops.map((stop) => stop()))
    const saved = await savedDepot(kit)
    await kit.home()
    if (saved) await kit.app(`clusters/${saved.id}`, { method: 'DELETE' })
  }
}

const cli = (kit, host, ...args) => promisify(execFile)(kit.node, [...args, '--dir', host.dir], { env: { ...process.env, SIGNALBOX_PASSPHRASE: passphrase } })

const savedDepot = async (kit) => (await kit.app('clusters')).body.items.find((one) => one.name === 'depot')

async function pasteLink({ page, button }, host) {
  await page.getByLabel('Setup link').fill(host.link)
  await button('Continue').click()
}

async function createAndJoin(kit, startHost) {
  const { page, step, look, button } = kit
  const field = (label) => page.getByLabel(label, { exact: true })
  const first = await startHost('first')

  await step('a discovered host becomes a replicated cluster, and its administrator is signed in', async () => {
    await page.getByRole('link', { name: 'Set up a host' }).click()
    const card = page.getByRole('article').filter({ hasText: first.query.get('ca') })
    await kit.until(async () => {
      await button('Scan again').waitFor()
      return (await card.count()) > 0 || button('Scan again').click()
    }, 'the host is found')
    await card.getByRole('button', { name: 'Choose' }).click()
    await field('One-time code').fill('AAAA-AAAA-AAAA')
    await card.getByRole('checkbox').check()
    await card.getByRole('button', { name: 'Continue' }).click()
    await page.getByRole('alert').filter({ hasText: /Request rejected.*incorrect setup code/ }).waitFor()
    if (!kit.short) await look('setup-host')
    await field('One-time code').fill(first.query.get('code'))
    await card.getByRole('button', { name: 'Continue' }).click()
    await field('Cluster name').fill('depot')
    await field('Node name').fill('Node 1')
    await page.getByText(/^Use up to 63 letters/).waitFor()
    await page.getByText('Correct the node name.').waitFor()
    await field('Node name').fill('first')
    for (const label of ['Password for admin', 'Repeat password']) await field(label).fill(password)
    await field('Floating address (optional)').fill('nonsense')
    await button('Create cluster').click()
    await page.getByText('expected an address with a prefix length').waitFor()
    await look('setup-configure')
    await field('Floating address (optional)').fill('')
    await button('Create cluster').dblclick()
    await page.getByText('The host is now node first of cluster depot.').waitFor()
    if (!kit.short) await look('setup-done')
  })

  const second = await startHost('second')
  await step('a second host joins, and its address is saved', async () => {
    await button('Add another host').click()
    await pasteLink(kit, second)
    await field('Node name').fill('second')
    await button('Join cluster').click()
    await page.getByText('The host is now node second of cluster depot.').waitFor()
    assert.deepEqual((await savedDepot(kit)).urls, [first.query.get('url'), second.query.get('url')])
  })
  return { first, second }
}

async function replace(kit, startHost, failed) {
  const { page, step, button } = kit
  const third = await startHost('third')
  await step('a third host replaces the second', async () => {
    const saved = await savedDepot(kit)
    await failed.stop()
    await kit.on(saved.id, () => kit.at('/nodes/node/second'))
    await page.getByRole('link', { name: 'Replace' }).click()
    await pasteLink(kit, third)
    await button('Replace node').click()
    await page.getByText('The host is now node second of cluster depot.').waitFor()
  })
  return third
}

async function restore(kit, startHost, { first, second }) {
  const { page, step, look, button, heading } = kit
  const field = (label) => page.getByLabel(label, { exact: true })
  const backup = join(kit.rig.dir, 'depot.sbx')
  const host = await startHost('restored')

  await step('the backup is restored onto a new host, which takes over the saved cluster', async () => {
    await cli(kit, first, 'backup', '--to', backup, '--no-verify')
    await kit.on((await savedDepot(kit)).id, () => kit.at('/backup'))
    await page.getByText('Restore with the command line').click()
    await page.getByText('signalbox restore cluster.sbx --odb replicated --paused').waitFor()
    if (!kit.short) await look('backup-restore')
    await page.getByRole('link', { name: 'Restore onto a waiting host' }).click()
    await Promise.all([first.stop(), second.stop()])
    await pasteLink(kit, host)
    await page.getByText(/^Choose the backup file\. Enter the backup’s passphrase\./).waitFor()
    await page.locator('input[type=file]').setInputFiles(backup)
    await field('Passphrase').fill(passphrase)
    await field('Node name').fill('restored')
    await page.getByRole('radio', { name: /this is a test copy/ }).check()
    if (!kit.short) await look('setup-restore')
    await button('Restore backup').click()
    const original = await savedDepot(kit)
    await button('Add as a test copy').waitFor()
    const list = await kit.context.newPage() // the offer outlasts the result
    await list.goto(page.url().replace(/#.*/, '#/'))
    await list.getByText(/^A backup of depot was restored onto node restored/).waitFor()
    await list.getByRole('button', { name: 'Add as a test copy' }).waitFor()
    await list.close()
    await button('Add as a test copy').click()
    await page.getByRole('link', { name: 'Open depot test copy 1' }).waitFor()
    const copy = (await kit.app('clusters')).body.items.find((one) => one.name === 'depot test copy 1')
    assert.deepEqual([copy.urls, (await savedDepot(kit)).urls], [[host.query.get('url')], original.urls])
    await kit.app(`clusters/${copy.id}`, { method: 'DELETE' })
    await button('Use the restored node').click()
    await button('Replace addresses').click()
    await page.getByRole('link', { name: 'Open depot' }).click()
    await heading('depot')
    const id = (await page.evaluate(() => location.hash)).split('/')[2]
    assert.equal((await kit.on(id, () => kit.api('status'))).body.odb.kind, 'replicated')
  })

  await step('it is paused until its backlog has been reviewed and resumed', async () => {
    const banner = page.getByRole('status').filter({ hasText: 'This cluster is paused.' })
    const confirm = () => page.getByRole('dialog').getByRole('button', { name: 'Resume', exact: true }).click()
    const row = page.getByRole('row').filter({ hasText: 'orders' })
    await cli(kit, host, 'set', 'channel', 'orders', 'transport=topic', 'topic.name=orders', 'service=signalbox.echo')
    await cli(kit, host, 'topics', 'publish', 'orders', '--data', '{}')
    await banner.getByRole('link').click()
    await row.getByRole('cell', { name: '1', exact: true }).waitFor()
    assert.equal(await button('Purge').count(), 0, 'a purge would also delete the messages that arrived after the restore')
    await look('resume')
    await button('Resume Channel orders').click()
    await page.getByText('1 stored message will be delivered.').waitFor()
    await confirm()
    await row.getByText('resumed').waitFor()
    await button('Resume all').click()
    await confirm()
    await banner.waitFor({ state: 'detached' })
  })
}
