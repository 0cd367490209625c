// The dialogs and screens with which the manual administers a cluster, other than the forms of definitions.
import { readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { patience } from '../kit.mjs'
import { signer } from '../upgrade.mjs'
import { connect } from './clusters.mjs'
import { between, tallWindow } from './crop.mjs'

/** Opens a screen of the test cluster. */
async function open({ page, clusters }, path) {
  const cluster = await clusters.test()
  await tallWindow(page)
  await cluster.at(path)
  return cluster
}

async function belowHeader(page, last) {
  await last.waitFor() // until then, the header can be that of the previous screen
  return between(page.locator('main .head'), last)
}

const blur = (page) => page.evaluate(() => document.activeElement.blur())

/** The file that a task page writes with a here-document. */
function codeOf(name) {
  const text = readFileSync(join(import.meta.dirname, `../../../docs/tasks/${name}.md`), 'utf8')
  return /<<'(\w+)'\n(.*?\n)\1\n/s.exec(text)[2]
}

/** Changes the app's JSON responses until the picture is taken. */
async function intercept({ page, afterPicture }, url, request, change) {
  await page.route(url, async (route) => route.fulfill({ json: change(await (await route.fetch(request)).json()) }))
  afterPicture.push(() => page.unroute(url))
}

/** Retains only the three corner marks of the QR code, and no character of the key and the codes. */
function withoutSecrets({ qr, key, recovery_codes: codes, ...rest }) {
  const isEdge = (i) => i < 7 || i >= qr.length - 7
  const isMark = (x, y) => isEdge(x) && isEdge(y) && Math.min(x, y) < 7
  return {
    ...rest, key: 'X'.repeat(key.length), recovery_codes: codes.map((code, i) => code.replaceAll(/\w/g, String(i))),
    qr: qr.map((row, y) => row.replaceAll(/./g, (module, x) => (isMark(x, y) ? module : '0'))),
  }
}

const order = {
  number: '4711', date: '2025-11-20', currency: 'EUR', buyer: 'Harbor Foods',
  ship_to: { name: 'Harbor Foods', street: '1 Main Street', city: 'Dublin', postcode: 'D01', country: 'IE' },
  lines: [{ sku: 'LAMP-20W', name: 'LED lamp 20 W', quantity: 12, price: '14.50' }],
}

export const operations = {
  async 'upgrade'(studio) {
    const { page, button, node } = studio
    const trusted = signer()
    const up = await studio.cluster({ nodes: 3, demo: false, env: { SIGNALBOX_UPGRADE_KEYS: trusted.key } })
    const { id, at } = await connect(studio, up, { name: 'Plant' })
    studio.afterPicture.push(() => studio.app(`clusters/${id}`, { method: 'DELETE' }), up.stop)
    const signature = join(studio.rig.dir, `${basename(node)}.minisig`)
    writeFileSync(signature, trusted.sign(readFileSync(node)))
    await tallWindow(page)
    await at('/upgrade')
    await studio.row(/Possible/).nth(2).waitFor()
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button('Choose binaries…').click()])
    await chooser.setFiles([node, signature])
    await page.getByText('signature verified').waitFor({ timeout: patience })
    await button('Upgrade 3 nodes').click({ trial: true })
    return belowHeader(page, page.locator('.panel').last())
  },
  async 'relay-address'(studio) {
    const { page } = studio
    await open(studio, '/settings')
    const addresses = page.getByRole('textbox', { name: 'Addresses' })
    await page.getByRole('textbox', { name: 'Name' }).fill('site7')
    await addresses.fill('https://node-1.example:8183 ssh://ada@relay.example.com/18183')
    await blur(page)
    return belowHeader(page, addresses)
  },
  async 'add-cluster'(studio) {
    const { page, button } = studio
    const address = 'https://node-1.example:8183'
    // The app checks the test cluster instead of the address that is shown.
    await intercept(studio, '**/api/clusters/parse', { postData: { link: studio.up.control } }, (parsed) => ({ ...parsed, exists: undefined }))
    await tallWindow(page)
    await page.getByRole('link', { name: 'Add a cluster' }).first().click()
    await page.getByLabel('Connection link').fill(address)
    await button('Check connection').click()
    const compared = page.getByRole('checkbox', { name: /I have compared the fingerprint/ })
    await page.getByText('An address contains no fingerprint.').waitFor()
    await compared.check()
    return belowHeader(page, compared)
  },
  async 'new-account'(studio) {
    const { page, dialog } = studio
    await open(studio, '/accounts')
    await studio.button('New account').click()
    await dialog.getByRole('textbox', { name: 'Account' }).fill('bob')
    await dialog.getByRole('combobox', { name: 'Role' }).click()
    await page.getByRole('option', { name: 'developer' }).click()
    await dialog.getByLabel('Password', { exact: true }).fill('not a real secret')
    return dialog
  },
  async 'second-factor'(studio) {
    await intercept(studio, '**/me/second-factor/enrollment', {}, withoutSecrets)
    await open(studio, '/access')
    await studio.button('Set up second factor').click()
    await studio.button('Enable second factor').waitFor()
    return studio.dialog
  },
  async 'new-variable'(studio) {
    const { page, dialog } = studio
    await open(studio, `/new/outgoing?preset=${encodeURIComponent(JSON.stringify({ name: 'erp', spec: { url: 'https://erp.example/api' } }))}`)
    await page.locator('[data-pointer="/url"]').getByRole('button', { name: 'Use a variable' }).click()
    await dialog.getByText('New variable').click()
    await studio.button('Create and use').waitFor()
    return dialog
  },
  async 'move-odb'(studio) {
    const { page } = studio
    await open(studio, '/odb')
    return between(page.getByRole('heading', { name: 'Migrate to another database' }), studio.button('Migrate'))
  },
  async 'expose-service'(studio) {
    const { page } = studio
    await (await studio.clusters.test()).deploy('greet', codeOf('http-channels'))
    await open(studio, '/services/greet.say')
    await studio.choose('Expose as REST')
    await page.getByRole('textbox', { name: 'Name' }).fill('greet')
    await page.getByRole('combobox', { name: 'Method' }).click()
    await page.getByRole('option', { name: 'GET' }).click()
    await page.getByRole('textbox', { name: 'Path' }).fill('/greet/{name}')
    await page.getByRole('radio', { name: 'Public' }).check()
    return between(page.locator('.guide form'), studio.button('Create channel'))
  },
  async 'key-timeline'(studio) {
    const { page } = studio
    const { api, up } = await studio.clusters.test()
    await fetch(`${up.traffic}/demo/queue`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(order) })
    await studio.until(async () => (await api('messages?key=4711')).items.length >= 2, 'the order is processed')
    await open(studio, '/messages?view=timeline&key=4711')
    return belowHeader(page, page.locator('.key-timeline'))
  },
  async 'workflow-run'(studio) {
    const { page } = studio
    const { api, deploy } = await studio.clusters.test()
    const reaches = (state) => studio.until(async () => (await api(`workflow-runs?workflow=sales.fulfil&state=${state}`)).items.length > 0, `the run is ${state}`)
    await deploy('fulfilment', codeOf('workflows'))
    await api('services/sales.fulfil/invoke', { no: '4711', amount: '39.80' })
    await reaches('waiting')
    await api('workflow-runs/signal', { runs: [{ workflow: 'sales.fulfil', id: 'order-4711' }], signal: 'approved' })
    await reaches('done')
    await open(studio, '/workflows/sales.fulfil/order-4711')
    await page.getByRole('heading', { name: 'Timeline' }).waitFor()
    return belowHeader(page, page.locator('main .page > :last-child'))
  },
  async 'logs'({ page, clusters }) {
    await page.setViewportSize({ width: 1200, height: 640 })
    await (await clusters.orders()).at('/logs?service=orders.create')
    await page.locator('.log-summary').nth(5).waitFor()
    await page.getByRole('button', { name: 'Pause' }).click()
    return page.locator('main .page')
  },
  async 'drained-node'(studio) {
    const { page } = studio
    const { api, at, up } = await studio.clusters.orders()
    const { name } = up.nodes[1]
    studio.afterPicture.push(() => api(`nodes/${name}/rotation`, { rotation: 'online' }, 'PUT'))
    await at('/nodes?tab=table')
    await page.getByRole('button', { name: `Actions for ${name}` }).click()
    await page.getByRole('menuitem', { name: 'Drain' }).click()
    await studio.submit('Drain')
    await page.locator('.drain').getByText('No running work.').waitFor()
    return belowHeader(page, page.getByRole('row').last())
  },
}
