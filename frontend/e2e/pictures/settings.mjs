// The forms with which the manual administers a cluster. None is saved, so none contacts its hosts.
import { keyPair } from '../pem.mjs'
import { between, tallWindow } from './crop.mjs'

const placeholder = 'not a real secret'

const option = (label) => async ({ page, field }, pointer) => {
  await field(pointer).click()
  await page.getByRole('option', { name: label }).first().click()
}

const secret = async ({ page, field }, pointer) => {
  await field(pointer).click()
  await field(pointer).fill(placeholder)
  for (const again of await page.getByLabel('Confirm passphrase').all()) await again.fill(placeholder)
}

const boxOf = (page, pointer) => page.locator(`[data-pointer="${pointer}"]`)

async function addEntries({ page, field }, pointer, entries) {
  const box = boxOf(page, pointer)
  for (const [key, text] of Object.entries(entries)) {
    if (!Array.isArray(entries)) await box.locator('input').last().fill(key)
    await box.getByRole('button', { name: 'Add', exact: true }).click()
    await field(`${pointer}/${key}`).fill(text)
  }
}

/** Enters a text, a list, a map or `true`, or calls a function that operates the field. */
function enter(studio, pointer, value) {
  if (typeof value === 'function') return value(studio, pointer)
  if (typeof value === 'string') return studio.field(pointer).fill(value)
  if (value === true) return studio.field(pointer).check({ force: true })
  return addEntries(studio, pointer, value)
}

/**
 * Passes the cluster to `needs`, opens the screen `at`, follows its `link`, runs `prepare`, and enters `name` and `values`.
 * The picture reaches from the field `from`, or the top of the form, to the field or selector `to`.
 */
const form = ({ at, link, needs, prepare, name, values = {}, from, to }) => async (studio) => {
  const { page } = studio
  const cluster = await studio.clusters.test()
  await needs?.(cluster)
  await tallWindow(page)
  await cluster.at(at)
  if (link) await page.locator('main').getByRole('link', { name: link }).first().click()
  await prepare?.(studio)
  if (name) await page.locator('#name').fill(name)
  for (const [pointer, value] of Object.entries(values)) await enter(studio, pointer, value)
  await page.evaluate(() => document.activeElement.blur())
  return between(from ? boxOf(page, from) : page.locator('.definition-form'), to.startsWith('/') ? boxOf(page, to) : page.locator(to))
}

async function uploadCertificate({ page, button }) {
  const { certificate, key } = keyPair(placeholder, 'shop.example')
  const file = (name, text) => ({ name, mimeType: 'application/x-pem-file', buffer: Buffer.from(text) })
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button('Upload files').click()])
  await chooser.setFiles([file('fullchain.pem', certificate), file('privkey.pem', key)])
  await page.locator('.certificate-facts').waitFor()
}

async function addTools({ page }) {
  for (const name of ['orders.get', 'orders.create']) {
    await page.getByRole('combobox', { name: 'Add a service' }).fill(name)
    await page.getByRole('option', { name }).click()
  }
  await page.getByRole('checkbox', { name: 'orders.get is read-only' }).check()
}

const nextRuns = ({ page }) => page.locator('.when-aid').getByText(/\d:\d\d/).first().waitFor()

async function nightly(studio, pointer) {
  await option('Every day at')(studio, pointer)
  await studio.page.getByLabel('Time of day', { exact: true }).fill('02:30')
}

async function zone(studio, pointer) {
  await studio.field(pointer).fill('Europe/Warsaw')
  await nextRuns(studio)
}

export const settings = {
  'backup-schedule': form({
    needs: ({ put }) => put({ 'outgoing/file-server': { type: 'sftp', host: 'files.example', username: 'backup', password: placeholder, enabled: false } }),
    at: '/backup', link: 'New backup schedule', prepare: nextRuns, name: 'nightly',
    values: { '/connection': 'file-server', '/passphrase': secret }, to: '.when-aid',
  }),
  'notifier': form({
    at: '/notifiers', link: 'New notifier', name: 'operations',
    values: { '/connection': 'mail', '/to': ['ops@example.com'] }, to: '/language',
  }),
  'relay-tunnel': form({
    at: '/d/tunnel', link: 'New tunnel', name: 'office',
    values: { '/host': 'relay.example.com', '/username': 'site7', '/private_key': secret, '/host_key': 'SHA256:RELAY', '/remote_port': '18183' }, to: '/remote_port',
  }),
  'alert-rule': form({
    at: '/alert-rules', link: 'Customize: connection-down',
    values: { '/for': '5m', '/objects': ['!test.*'] }, to: '/objects',
  }),
  'certificate-automatic': form({
    at: '/d/certificate', link: 'New certificate', prepare: ({ page }) => page.getByText('Get a certificate automatically').click(), name: 'shop',
    values: { '/acme/hosts': ['shop.example.com'], '/acme/email': 'ops@example.com', '/acme/accept_terms': true }, to: '/acme/accept_terms',
  }),
  'certificate-upload': form({ at: '/new/certificate', name: 'shop', values: { '/certificate': uploadCertificate }, to: '/key' }),
  'export-traces': form({
    at: '/d/monitoring',
    values: { '/traces/endpoint': 'http://10.20.0.5:4318/v1/traces', '/traces/allow': ['10.20.0.0/16'] }, from: '/traces', to: '/traces/allow',
  }),
  'message-storage': form({ at: '/d/monitoring', values: { '/messages/redact': ['password', 'iban'] }, from: '/messages', to: '/messages/redact' }),
  'mcp-channel': form({ at: '/d/channel', link: 'New MCP channel for AI agents', name: 'agents', values: { '/mcp/tools': addTools }, from: '/mcp', to: '/mcp/tools' }),
  'job': form({
    at: '/jobs', link: 'New job', name: 'nightly',
    values: { '/service': 'orders.report', '/schedule': nightly, '/zone': zone }, to: '.when-aid',
  }),
  'identity-provider': form({
    at: '/d/identity', link: 'New identity provider', name: 'company',
    values: {
      '/label': 'Acme ID', '/issuer': 'https://id.example.com', '/client_id': 'signalbox', '/client_secret': secret, '/console_urls': ['https://node1.example.com:8183'],
      '/roles': { 'esb-admins': 'admin', 'esb-developers': 'developer', 'helpdesk': 'support' },
    },
    to: '/roles',
  }),
  'webhook-signature': form({
    at: '/d/security', link: 'New credential', name: 'github',
    values: { '/type': option('Webhook signature (HMAC)'), '/hmac/scheme': option('GitHub'), '/hmac/secret': secret }, to: '/hmac/secret',
  }),
  'async-channel': form({
    needs: ({ deploy }) => deploy('billing', 'import { service } from "@signalbox/sdk"; export const charge = service({ name: "billing.charge", handle() {} });'),
    at: '/new/channel', name: 'webhook',
    values: { '/method': option('POST'), '/path': '/hook', '/service': 'billing.charge', '/async': true }, to: '/async',
  }),
  'secret': form({ at: '/d/secret', link: 'New secret', name: 'shop_key', values: { '/value': secret, '/packages': ['shop'] }, to: '/readable' }),
}
