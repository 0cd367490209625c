// An OpenAPI document becomes a connection and a typed client, which calls a local mock of its API.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'

const shop = readFileSync(join(import.meta.dirname, '../../node/internal/importer/openapi/testdata/shop.yaml'), 'utf8')

const code = (field) => `import { service } from "@signalbox/sdk";
import * as shop from "./shop-client";

export const example = service({ name: "shop.example", handle: (ctx) => shop.createOrder(ctx, { body: { buyer: { name: "Ada" } } }).body.buyer.${field} });
`

export default async function openapi(kit) {
  const mock = createServer((request, response) => request.pipe(response.setHeader('Content-Type', 'application/json'))).listen(0, '127.0.0.1')
  await once(mock, 'listening')
  try {
    await steps(kit, shop.replace('default: 1}', `default: ${mock.address().port}}`))
  } finally {
    mock.close().closeAllConnections()
  }
}

async function steps({ page, step, look, at, api, button, heading }, document) {
  const dialog = page.getByRole('dialog')
  const choose = async (text) => {
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button('Choose a file…').click()])
    await chooser.setFiles({ name: 'shop.yaml', mimeType: 'application/yaml', buffer: Buffer.from(text) })
  }
  const write = async (text) => {
    await page.getByRole('textbox', { name: 'Source of src/example.ts' }).click()
    await page.keyboard.press('Control+a')
    await page.keyboard.insertText(text)
  }
  await step('a document becomes a connection and a package without type errors', async () => {
    await at('/package')
    await button('From an OpenAPI document…').click()
    await choose('swagger: "1.2"')
    await dialog.getByText(/must have the version 2/).waitFor()
    await choose(document)
    await dialog.getByText('6 operations').click()
    await dialog.getByLabel('Allowed private networks').fill('127.0.0.1')
    await look('openapi')
    await button('Import').click()
    await heading('shop')
    await page.getByText('No type errors.').waitFor()
    assert.deepEqual((await api('definitions/outgoing/shop')).body.spec.allow, ['127.0.0.1'])
  })
  await step('the client is typed, and calls the API', async () => {
    await write(code('nmae'))
    await page.getByText(/Property 'nmae' does not exist/).waitFor()
    await write(code('name'))
    await page.getByRole('tab', { name: 'Run' }).click()
    await button('Run').click()
    await button('Run with real connections').click()
    await page.getByRole('region', { name: 'Result' }).getByText('"Ada"').waitFor()
  })
  await step('a new version of the document replaces the client, and shows what breaks', async () => {
    await button('Add file').click()
    await page.getByRole('menuitem', { name: 'Client from OpenAPI…' }).click()
    await choose(document.replace('operationId: createOrder', 'operationId: placeOrder'))
    await dialog.getByText('The connection shop exists').waitFor()
    await button('Import').click()
    await page.getByRole('tab', { name: /^Problems/ }).click()
    await page.getByText(/Property 'createOrder' does not exist/).waitFor()
    await button('Discard changes').click()
  })
}
