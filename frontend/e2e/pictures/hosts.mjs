// The setup of a host, and the recovery of lost hosts: a restore, and a rescue with a replacement.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { password } from '../kit.mjs'
import { waitingHost } from '../setup.mjs'
import { connect, topicChannel } from './clusters.mjs'
import { between, pageOfHeight } from './crop.mjs'

const passphrase = 'correct horse battery staple'

async function cli({ node }, { dir }, ...args) {
  const { stdout } = await promisify(execFile)(node, [...args, '--dir', dir, '-o', 'json'], { env: { ...process.env, SIGNALBOX_PASSPHRASE: passphrase } })
  return stdout
}

let hostCount = 0
const startHost = (studio) => waitingHost(studio, ++hostCount, studio.stops, '127.0.0.1')

async function pasteLink({ page, button }, host) {
  await page.getByLabel('Setup link').fill(host.link)
  await button('Continue').click()
}

/** The setup form down to a field. The rest shows the name and paths of this machine. */
async function setupForm(page, last) {
  await page.setViewportSize({ width: 1200, height: 1100 })
  return between(page.locator('main fieldset').first(), last)
}

/** Stops the hosts and removes their cluster after the picture, so that later ones do not count it. */
function removeAfterPicture(studio, id, running) {
  studio.afterPicture.push(async () => {
    await studio.app(`clusters/${id}`, { method: 'DELETE' })
    await Promise.all(running.map((host) => host.stop()))
  })
}

/** Fills in the form for the first node of a cluster, and returns its last field. */
async function fillSetup(studio, cluster, network) {
  const { page } = studio
  const host = await startHost(studio)
  studio.afterPicture.push(host.stop)
  await page.getByRole('link', { name: 'Set up a host' }).click()
  await pasteLink(studio, host)
  const values = { 'Cluster name': cluster, 'Password for admin': password, 'Repeat password': password, 'Node name': `${cluster}-1` }
  for (const [label, value] of Object.entries(values)) await page.getByLabel(label, { exact: true }).fill(value)
  const last = page.getByRole('combobox', { name: 'Network between the nodes' })
  await last.click()
  await page.getByRole('option', { name: network }).click()
  await last.blur()
  return last
}

let backup

async function backUpDepot(studio) {
  const depot = await connect(studio, await studio.cluster({ demo: false }), { name: 'depot' })
  await depot.put({
    'outgoing/archive': { type: 'folder', folder: { root: 'archive' } },
    'channel/orders': { ...topicChannel('signalbox.echo'), topic: { name: 'orders' } },
    'job/nightly-report': { service: 'signalbox.echo', cron: '0 2 * * *' },
  })
  const file = join(studio.rig.dir, 'depot.sbx')
  await cli(studio, depot.up, 'backup', '--to', file, '--no-verify')
  await depot.up.stop()
  return { file, id: depot.id }
}

async function fillRestore(studio) {
  const { page } = studio
  const { file, id } = await (backup ??= backUpDepot(studio))
  const host = await startHost(studio)
  await page.getByRole('link', { name: 'Set up a host' }).click()
  await pasteLink(studio, host)
  await page.getByRole('radio', { name: 'The first node of a cluster restored from a backup' }).check()
  await page.locator('input[type=file]').setInputFiles(file)
  await page.getByLabel('Passphrase', { exact: true }).fill(passphrase)
  await page.getByLabel('Node name', { exact: true }).fill('depot-2')
  await page.getByRole('radio', { name: /the site has no relay/ }).check()
  return { host, id }
}

let plant

/** Starts three nodes, and stops two of them. */
async function losePlant(studio) {
  const [first, ...others] = [await startHost(studio), await startHost(studio), await startHost(studio)]
  const setup = { action: 'init', password, settings: { cluster: 'plant', name: 'a', odb: 'replicated' } }
  const { body } = await studio.app('setup', { method: 'POST', body: { link: first.link, setup } })
  for (const [i, host] of others.entries()) await cli(studio, first, 'setup', host.link, '--forward', '--node', 'bc'[i])
  await studio.until(async () => JSON.parse(await cli(studio, first, 'odb', 'group')).spare === 1, 'all three vote')
  await Promise.all(others.map((host) => host.stop()))
  return { id: body.cluster, survivor: first }
}

async function fillRescue(studio) {
  const { page, button, dialog } = studio
  const { id } = await (plant ??= losePlant(studio))
  await page.evaluate((to) => { location.hash = to }, `#/c/${id}`)
  await page.getByRole('link', { name: 'Recovery options' }).click()
  await button('Rescue the cluster').click()
  await page.getByRole('checkbox', { name: /switched off/ }).check()
  await dialog.getByRole('textbox').fill('plant')
}

export const hosts = {
  'setup': async (studio) => setupForm(studio.page, await fillSetup(studio, 'depot', 'Wired')),
  'setup-field-site': async (studio) => setupForm(studio.page, await fillSetup(studio, 'site7', 'Radio or VPN')),
  async restore(studio) {
    await fillRestore(studio)
    await studio.page.getByRole('checkbox', { name: 'This host replaces the original cluster' }).check()
    return setupForm(studio.page, studio.page.getByLabel('Node name', { exact: true }))
  },
  async resume(studio) {
    const { page, button } = studio
    const { host, id } = await fillRestore(studio)
    removeAfterPicture(studio, id, [host])
    await button('Restore backup').click()
    await button('Use the restored node').click()
    await button('Replace addresses').click()
    await page.getByRole('link', { name: 'Open depot' }).click()
    for (let i = 0; i < 3; i++) await cli(studio, host, 'topics', 'publish', 'orders', '--data', '{}')
    await page.getByRole('link', { name: 'Review and resume' }).first().click()
    await page.getByRole('cell', { name: '3', exact: true }).waitFor()
    return pageOfHeight(page, 600)
  },
  async rescue(studio) {
    await studio.page.setViewportSize({ width: 1200, height: 1000 })
    await fillRescue(studio)
    return studio.dialog
  },
  async 'replace-node'(studio) {
    const { page, button } = studio
    await fillRescue(studio)
    const { id, survivor } = await plant
    removeAfterPicture(studio, id, [survivor])
    await button('Rescue now').click()
    await page.getByRole('link', { name: 'Replace b' }).click()
    await page.getByLabel('Connection to the host').first().click()
    await page.getByRole('option', { name: 'Through a node of plant' }).click()
    await pasteLink(studio, await startHost(studio))
    await button('Replace node').waitFor()
    return setupForm(page, page.getByRole('combobox', { name: 'Failed node' }))
  },
}
