// A site behind a relay loses two of three hosts. An administrator whose sign-in has ended rescues it and
// replaces both, and the partner receives the backlog. The long form also restarts the survivor, and uses the
// web console for the second host.
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { promisify } from 'node:util'
import { password } from './kit.mjs'
import { canRelay, startRelay } from './relay.mjs'
import { waitingHost } from './setup.mjs'

const orders = ['1', '2', '3']
const code = `import { service } from "@signalbox/sdk";
export const send = service({ name: "site.send", handle(ctx, input: any) { ctx.conn.http("erp").get("/orders/" + input.id); } });
`

async function succeeds(request) {
  const { status, body } = await request
  assert.ok(status < 300, JSON.stringify(body))
  return body
}

export default async function recovery(kit) {
  const stops = []
  const site = { stops, received: [], startHost: (name) => waitingHost(kit, `site-${name}`, stops, '127.0.0.1') }
  try {
    await kit.step('a site of three hosts has a backlog', () => createSite(kit, site))
    await kit.on(site.id, async () => {
      await rescue(kit, site)
      await replaceHosts(kit, site)
    })
  } finally {
    await kit.home()
    await Promise.all(stops.map((stop) => stop()))
    if (site.id) await kit.app(`clusters/${site.id}`, { method: 'DELETE' })
  }
}

async function createSite(kit, site) {
  const [first, ...others] = site.hosts = await Promise.all(['a', 'b', 'c'].map(site.startHost))
  site.cli = async (...args) => JSON.parse((await promisify(execFile)(kit.node, [...args, '--dir', first.dir, '-o', 'json'])).stdout || 'null')
  const setup = { action: 'init', password, settings: { cluster: 'plant', name: 'a', odb: 'replicated', network: 'bench' } }
  const { cluster, result } = await succeeds(kit.app('setup', { method: 'POST', body: { link: first.link, setup } }))
  site.id = cluster
  await Promise.all(others.map((host, i) => site.cli('setup', host.link, '--forward', '--node', 'bc'[i])))
  const post = (path, body) => succeeds(kit.on(cluster, () => kit.api(path, { method: 'POST', body })))
  const relay = canRelay() && await startRelay(kit, site.stops)
  const definitions = [
    { kind: 'outgoing', name: 'erp', spec: { type: 'http', url: 'http://127.0.0.1:1', allow: ['127.0.0.1'], retries: 0 } },
    { kind: 'channel', name: 'orders', spec: { transport: 'topic', topic: { name: 'orders' }, service: 'site.send' } },
    ...(relay ? [{ kind: 'tunnel', name: 'office', spec: relay.spec }] : []),
  ]
  await post('deploy', { packages: [{ name: 'site', files: { 'main.ts': { text: code } } }] })
  await post('apply', { documents: [{ name: 'site.json', text: JSON.stringify(definitions) }] })
  for (const id of orders) await post('topics/orders/publish', { body: { id }, key: 'all' })
  await kit.until(async () => (await site.cli('odb', 'group')).spare === 1, 'all three vote')
  site.token = (await succeeds(kit.on(cluster, () => kit.api('me')))).token
  if (relay) await succeeds(kit.app(`clusters/${cluster}`, { method: 'PUT', body: { name: 'Plant 7', urls: [relay.url], fingerprint: result.ca, protected: true } }))
  else kit.say('NOT TESTED: the relay, which needs root and openssh-server\n')
}

async function signIn(page) {
  await page.getByRole('textbox', { name: 'Account' }).fill('admin')
  await page.locator('input[type=password]').fill(password)
  await page.getByRole('button', { name: 'Sign in', exact: true }).click()
}

async function restart(kit, site, host) {
  await host.stop()
  const child = spawn(kit.node, ['run', '--dir', host.dir, '--traffic', '127.0.0.1:0', '--control', new URL(host.query.get('url')).host], { stdio: 'ignore' })
  const exited = once(child, 'exit')
  site.stops.push(() => { child.kill('SIGKILL'); return exited })
}

async function rescue(kit, site) {
  const { page, step, look, button } = kit
  await step('without a quorum, a sign-in that cannot be renewed is replaced', async () => {
    kit.desktop.child.kill('SIGSTOP') // like a laptop that sleeps until its token has expired
    try {
      await site.cli('access', 'revoke', site.token)
      await Promise.all(site.hosts.slice(1).map((host) => host.stop()))
      if (!kit.short) await restart(kit, site, site.hosts[0])
    } finally {
      kit.desktop.child.kill('SIGCONT')
    }
    await kit.at('')
    await page.getByText('the sign-in could not be renewed').waitFor()
    await signIn(page)
    await page.getByRole('link', { name: 'Recovery options' }).waitFor()
    if (!kit.short) await look('recovery-overview')
    await page.getByRole('link', { name: 'Recovery options' }).click()
  })
  await step('the rescue names its risks and requires the name of the cluster', async () => {
    await button('Rescue the cluster').click()
    for (const risk of ['a revoked token', 'a second cluster']) await page.getByText(risk).waitFor()
    await page.getByRole('checkbox', { name: /switched off/ }).check()
    assert.ok(await button('Rescue now').isDisabled())
    await page.getByRole('dialog').getByRole('textbox').fill('plant')
    await look('recovery-plan')
    await button('Rescue now').click()
    await page.getByText('The cluster was rescued and continues from a.').waitFor()
    await page.getByRole('link', { name: 'Check that the latest changes are present' }).click()
    await page.goBack()
    await page.getByRole('button', { name: 'Dismiss checklist' }).waitFor()
    if (!kit.short) await look('recovery-done')
  })
}

async function replaceHost(page, name, host, inApp) {
  await page.getByRole('link', { name: `Replace ${name}` }).click()
  if (inApp && !canRelay()) {
    await page.getByLabel('Connection to the host').first().click()
    await page.getByRole('option', { name: 'Through a node of plant' }).click()
  }
  await page.getByLabel('Setup link').fill(host.link)
  await page.getByRole('button', { name: 'Continue' }).click()
  if (inApp && canRelay()) await page.getByRole('textbox', { name: /Plant 7/ }).fill('Plant 7')
  await Promise.all([page.waitForRequest(/hosts\/setup$/), page.getByRole('button', { name: 'Replace node' }).click()])
  await page.getByText(`The host is now node ${name} of cluster plant.`).waitFor()
}

async function openConsole(kit, site) {
  const context = await kit.browser.newContext({ ignoreHTTPSErrors: true, locale: 'en-US' })
  site.stops.push(() => context.close())
  const page = await context.newPage()
  await page.goto(site.hosts[0].query.get('url'))
  await signIn(page)
  await page.locator('a.health').waitFor()
  await page.evaluate(() => { location.hash += '/odb' })
  return page
}

async function replaceHosts(kit, site) {
  await kit.step('both hosts are replaced through the survivor', async () => {
    const [b, c] = await Promise.all(['new-b', 'new-c'].map(site.startHost))
    await replaceHost(kit.page, 'b', b, true)
    if (!kit.short) await kit.look('recovery-replaced')
    await replaceHost(kit.short ? kit.page : await openConsole(kit, site), 'c', c, kit.short)
    await kit.until(async () => (await kit.api('odb/group')).body.spare === 1, 'the site tolerates a failure again')
  })
  await kit.step('the partner receives the backlog once and in order', async () => {
    const partner = createServer((request, response) => {
      if (request.url.startsWith('/orders/')) site.received.push(request.url.split('/')[2])
      response.end()
    }).listen(0, '127.0.0.1')
    site.stops.push(() => partner.close())
    await once(partner, 'listening')
    await site.cli('set', 'outgoing', 'erp', `url=http://127.0.0.1:${partner.address().port}`)
    await site.cli('restored', 'deliver', 'orders') // the rescue holds the backlog
    await kit.until(() => site.received.length >= orders.length, 'the backlog is delivered')
    assert.deepEqual(site.received, orders)
  })
}
