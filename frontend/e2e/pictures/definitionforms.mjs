// The forms of connections, credentials and channels. None is saved, so no example host is contacted.
import { pgpKey } from '../pgp.mjs'
import { between } from './crop.mjs'
import { temporaryCluster } from './temporary.mjs'

const password = 'not a real password'

/** A field with its label and help. */
export const fieldAt = (within, pointer) => within.locator(`[data-pointer="${pointer}"]`)

/** Opens a form in a window so high that its buttons cover no field. */
export async function openForm({ page }, cluster, path) {
  await page.setViewportSize({ width: 1200, height: 2400 })
  await cluster.at(path)
  await page.locator('.definition-form, .system-choice').waitFor()
}

export const newPath = (kind, name, spec) => `/new/${kind}?preset=${encodeURIComponent(JSON.stringify({ name, spec }))}`

/** Removes the focus ring, and returns the rectangle that has all the parts. */
export async function around(page, ...parts) {
  await page.evaluate(() => document.activeElement.blur())
  const boxes = await Promise.all(parts.map(async (part) => ({ part, ...await part.boundingBox() })))
  const [first] = boxes.toSorted((a, b) => a.y - b.y)
  const [last] = boxes.toSorted((a, b) => b.y + b.height - a.y - a.height)
  return between(first.part, last.part)
}

/** The form from its start to the last of these fields. */
export async function formDownTo(page, pointers) {
  const fields = await around(page, ...pointers.map((pointer) => fieldAt(page, pointer)))
  const form = await between(page.locator('.definition-form'), page.locator('.definition-form'))
  return { ...form, height: fields.y + fields.height - form.y }
}

const pointersOf = (spec, parent = '') => Object.entries(spec).flatMap(([key, value]) => (value.constructor === Object ? pointersOf(value, `${parent}/${key}`) : `${parent}/${key}`))

/** A new definition with these values. The picture fails if the form lacks one of their fields. */
export const newForm = (kind, name, spec) => async (studio) => {
  await openForm(studio, await studio.clusters.test(), newPath(kind, name, spec))
  return formDownTo(studio.page, pointersOf(spec))
}

/** Opens the form of the channel `orders`, whose settings are the spec. */
async function openChannel(studio, spec, definitions) {
  const cluster = await temporaryCluster(studio, { ...definitions, 'channel/orders': { service: 'signalbox.echo', ...spec } })
  await openForm(studio, cluster, '/d/channel/orders?tab=form')
}

/** Adds an entry to a list. */
async function add(list, value) {
  await list.getByRole('button', { name: 'Add', exact: true }).click()
  await list.locator('input').last().fill(value)
  await list.locator('input').last().blur()
}

const wsdl = `<definitions xmlns="http://schemas.xmlsoap.org/wsdl/" xmlns:soap="http://schemas.xmlsoap.org/wsdl/soap/"
    xmlns:xs="http://www.w3.org/2001/XMLSchema" xmlns:o="urn:orders" targetNamespace="urn:orders">
  <types><xs:schema targetNamespace="urn:orders" elementFormDefault="qualified">
    <xs:element name="CreateOrder"><xs:complexType><xs:sequence>
      <xs:element name="customer" type="xs:string"/><xs:element name="item" type="xs:string"/><xs:element name="quantity" type="xs:int"/>
    </xs:sequence></xs:complexType></xs:element>
    <xs:element name="CreateOrderResponse"><xs:complexType><xs:sequence><xs:element name="number" type="xs:string"/></xs:sequence></xs:complexType></xs:element>
  </xs:schema></types>
  <message name="Request"><part name="parameters" element="o:CreateOrder"/></message>
  <message name="Response"><part name="parameters" element="o:CreateOrderResponse"/></message>
  <portType name="Orders"><operation name="CreateOrder"><input message="o:Request"/><output message="o:Response"/></operation></portType>
  <binding name="OrdersSoap" type="o:Orders">
    <soap:binding style="document" transport="http://schemas.xmlsoap.org/soap/http"/>
    <operation name="CreateOrder"><soap:operation soapAction="urn:orders/CreateOrder"/><input><soap:body use="literal"/></input><output><soap:body use="literal"/></output></operation>
  </binding>
  <service name="Orders"><port name="OrdersSoap" binding="o:OrdersSoap"><soap:address location="https://erp.example/orders"/></port></service>
</definitions>`

const connections = {
  amqp: ['rabbitmq', { type: 'amqp', host: 'rabbitmq.example', username: 'signalbox', password }],
  kafka: ['events', { type: 'kafka', kafka: { brokers: ['kafka-1.example:9093'], sasl: 'scram-sha-512' }, username: 'signalbox', password }],
  smtp: ['mail', { type: 'smtp', host: 'mail.example', tls: { mode: 'starttls' }, username: 'orders', password, smtp: { from: 'Orders <orders@example.com>' } }],
  imap: ['orders-mailbox', { type: 'imap', host: 'mail.example', username: 'orders', password }],
  sftp: ['partner', { type: 'sftp', host: 'sftp.partner.example', username: 'acme', password, sftp: { folder: '/out' } }],
  smb: ['archive', { type: 'smb', host: 'files.example.com', username: 'ACME\\orders', password, smb: { share: 'archive', folder: 'orders/in' } }],
  sql: ['shop-db', { type: 'sql', driver: 'postgres', host: 'db.example', database: 'shop', username: 'signalbox', password }],
  'sql-server': ['erp', { type: 'sql', driver: 'sqlserver', host: 'db.corp.example\\ERP', database: 'erp', username: 'CORP\\signalbox', password }],
}

export const definitionForms = {
  ...Object.fromEntries(Object.entries(connections).map(([type, [name, spec]]) => [`connection-${type}`, newForm('outgoing', name, spec)])),
  async 'connection-http'(studio) {
    await openForm(studio, await studio.clusters.test(), newPath('outgoing', 'partner', { url: 'https://api.partner.example/v1' }))
    return formDownTo(studio.page, ['/url', '/security', '/allow'])
  },
  async 'connection-soap'(studio) {
    const { page, button } = studio
    await openForm(studio, await studio.clusters.test(), '/new/outgoing')
    await button('SOAP').click()
    await page.locator('#name').fill('erp')
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button('Upload WSDL').click()])
    await chooser.setFiles({ name: 'orders.wsdl', mimeType: 'text/xml', buffer: Buffer.from(wsdl) })
    await page.getByRole('row', { name: /^CreateOrder/ }).waitFor()
    return formDownTo(page, ['/url'])
  },
  async 'connection-microsoft'(studio) {
    const { page, button, dialog } = studio
    const values = { address: 'orders@example.com', tenant: 'example.com', client_id: '11111111-2222-3333-4444-555555555555', client_secret: password }
    await openForm(studio, await studio.clusters.test(), '/new/outgoing')
    await button('Microsoft 365').click()
    for (const [name, value] of Object.entries(values)) await dialog.locator(`input[name=${name}]`).fill(value)
    await dialog.locator('summary').first().click() // the page has the steps at the provider
    await page.evaluate(() => document.activeElement.blur())
    return dialog
  },
  'credential-oauth': newForm('security', 'partner-login', {
    type: 'oauth2', grant: 'client_credentials', token_url: 'https://login.partner.example/token', client_id: 'signalbox', client_secret: password, scopes: ['orders.read'],
  }),
  'credential-sign-in': newForm('security', 'shop-user', {
    type: 'oauth2', grant: 'authorization_code', consent: { url: 'https://login.shop.example/authorize' }, token_url: 'https://login.shop.example/token',
    client_id: 'signalbox', client_secret: password, scopes: ['orders.read', 'offline_access'],
  }),
  async 'channel-business-keys'(studio) {
    const { page, field } = studio
    await openChannel(studio, { method: 'POST', path: '/orders' })
    for (const [name, path] of Object.entries({ order: 'number', customer: 'buyer.id' })) {
      await fieldAt(page, '/track').locator('input').last().fill(name)
      await fieldAt(page, '/track').getByRole('button', { name: 'Add', exact: true }).click()
      await field(`/track/${name}`).fill(path)
    }
    return around(page, fieldAt(page, '/track'))
  },
  async 'channel-pgp'(studio) {
    const { page } = studio
    const key = () => ({ type: 'pgp', pgp: { private_key: pgpKey() } })
    await openChannel(studio, { transport: 'file', connection: 'inbox' }, { 'outgoing/inbox': { type: 'folder', folder: { root: 'inbox' } }, 'security/acme': key(), 'security/bank': key() })
    await page.getByLabel('Find a field').fill('PGP')
    await add(fieldAt(page, '/pgp/decrypt'), 'acme')
    await add(fieldAt(page, '/pgp/verify'), 'bank')
    return formDownTo(page, ['/pgp/decrypt', '/pgp/verify'])
  },
  async 'channel-max-wait'(studio) {
    const { page, field } = studio
    await openChannel(studio, { transport: 'topic', topic: { name: 'orders' } })
    await page.locator('details[data-holds~="/max_wait"] > summary').click()
    await field('/max_wait').fill('72h')
    await field('/pause_after').fill('10')
    return around(page, fieldAt(page, '/max_wait'), fieldAt(page, '/pause_after'))
  },
}
