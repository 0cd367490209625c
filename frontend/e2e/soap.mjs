// A WSDL becomes a SOAP connection, a typed client and the target of a mapping, which call a local server.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { basename, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { builderDriver } from './builderdriver.mjs'

const fixture = (path) => readFileSync(join(import.meta.dirname, '../../node/internal/payload/soap/testdata', path), 'utf8')
const envelope = (body) => `<s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>${body}</s:Body></s:Envelope>`
const fault = '<s:Fault><faultcode>s:Client</faultcode><faultstring>sold out</faultstring><detail><OutOfStock xmlns="urn:orders"><sku>A</sku><left>2</left></OutOfStock></detail></s:Fault>'

const code = (field) => `import { service } from "@signalbox/sdk";
import * as erp from "./erp-client";

export const example = service({ name: "erp.example", handle(ctx) {
  try { return erp.echo(ctx, { id: 1, note: "stock", customer: { "@xsi:type": "Company", name: "A", vat: "1" } }).body.line.length }
  catch (error) { return \`only \${erp.faultOf(error)?.detail?.OutOfStock?.${field}}\` }
} });
`

export default async function soap(kit) {
  const received = []
  const server = createServer((request, response) => void text(request).then((body) => {
    if (body !== '') received.push(body.replace(/<(\/?)\w+:/g, '<$1').replace(/^.*<Body>|<\/Body>.*$/gs, ''))
    const fails = body.includes('>stock<')
    return response.writeHead(fails ? 500 : 200, { 'Content-Type': 'text/xml' }).end(envelope(fails ? fault : '<EchoResponse><id>1</id></EchoResponse>'))
  })).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const select = async (label, option) => {
    await kit.page.getByRole('combobox', { name: label, exact: true }).last().press('ArrowDown')
    await kit.page.getByRole('option', { name: option, exact: true }).click()
    await kit.page.keyboard.press('Escape')
  }
  try {
    for (const scenario of [connection, client, mapping]) await scenario({ ...kit, builder: builderDriver(kit), select, received, url: `http://127.0.0.1:${server.address().port}/orders` })
  } finally {
    server.close().closeAllConnections()
  }
}

async function connection({ page, step, look, at, api, button, field, heading, select, url }) {
  const upload = async (action, ...paths) => {
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(action).click()])
    await chooser.setFiles(paths.map((path) => ({ name: basename(path), mimeType: 'text/xml', buffer: Buffer.from(fixture(path).replaceAll('http://127.0.0.1:1/orders', url)) })))
  }
  await step('an uploaded WSDL provides the address and the operations of a SOAP connection', async () => {
    await at(`/new/outgoing?preset=${encodeURIComponent('{"name":"erp","spec":{"allow":["127.0.0.1"]}}')}`)
    await button('SOAP').click()
    await upload('Upload WSDL', 'orders.wsdl')
    await page.getByText('imported documents are missing: types/order.xsd').waitFor()
    await look('soap-missing')
    await upload('Add missing files', 'types/order.xsd', 'types/party.xsd')
    await page.getByRole('row', { name: 'Add a, b sum' }).waitFor()
    assert.equal(await field('/url').inputValue(), url)
    await look('soap-form')
    await button('Review and save').click()
    await page.getByRole('dialog').getByRole('button', { name: 'Save', exact: true }).click()
    await heading('erp')
    const { spec } = (await api('definitions/outgoing/erp')).body
    assert.deepEqual([spec.type ?? 'http', spec.soap.imports.map((one) => one.location)], ['http', ['types/order.xsd', 'types/party.xsd']])
  })
  await step('the saved connection is shown as SOAP, and choosing HTTP and SOAP again changes nothing', async () => {
    await at('/d/outgoing/erp?tab=form')
    await page.getByRole('region', { name: '4 operations' }).waitFor()
    await select('Type', 'HTTP')
    await page.getByText('Not saved yet.').waitFor()
    await select('Type (changed)', 'SOAP')
    await page.getByRole('region', { name: '4 operations' }).waitFor()
    assert.ok(await button('Review and save').isDisabled())
  })
}

async function client({ page, step, look, at, button, heading }) {
  const write = async (source) => {
    await page.getByRole('textbox', { name: 'Source of src/example.ts' }).click()
    await page.keyboard.press('Control+a')
    await page.keyboard.insertText(source)
  }
  await step('the generated client is typed, including its faults, and calls the server', async () => {
    await at('/package')
    await button('From a WSDL…').click()
    await page.getByText('4 operations').click()
    await look('soap-client')
    await button('Generate client').click()
    await heading('erp')
    await page.getByText('No type errors.').waitFor()
    await write(code('lfet'))
    await page.getByText(/Property 'lfet' does not exist/).waitFor()
    await write(code('left'))
    await page.getByText('No type errors.').waitFor()
    await page.getByRole('tab', { name: 'Run' }).click()
    await button('Run').click()
    await button('Run with real connections').click()
    await page.getByRole('region', { name: 'Result' }).getByText('"only 2"').waitFor()
  })
}

async function mapping({ step, look, builder, select, received, up }) {
  const order = { id: 7, note: 'n', name: 'Ada', items: [{ sku: 'A', price: '19.90', currency: 'EUR' }, { sku: 'B' }] }
  const send = async (change) => {
    const response = await fetch(`${up.traffic}/toerp`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ ...order, ...change }) })
    return `${response.status} ${await response.text()}`
  }
  await step('the builder takes its fields from the WSDL, and omits empty optional elements', async () => {
    await builder.start('Start from scratch', 'toerp')
    await select('Data comes from', 'Webhook')
    await builder.openWebhook()
    await builder.upload('order.json', JSON.stringify(order))
    await builder.append('target', 'SOAP')
    await select('Connection', 'erp')
    await select('Operation', 'Echo')
    await builder.counts(1, 1, 0, 0)
    await look('soap-builder')
    await builder.create('toerp')
    received.length = 0
    assert.match(await send({ name: '' }), /^200/)
    assert.deepEqual(received, ['<Echo><id>7</id><note>n</note><line><sku>A</sku><price currency="EUR">19.90</price></line><line><sku>B</sku></line></Echo>'])
    assert.match(await send({ items: [{ sku: 'A', price: 1 }] }), /^422.*price.@currency: a value is required/s)
    assert.match(await send({ note: 'stock' }), /^422.*sold out/s)
  })
}
