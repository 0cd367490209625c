// The mapper: samples of each format reach each kind of target, without typing code.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { until } from './kit.mjs'

const envelope = '<Envelope xmlns="http://schemas.xmlsoap.org/soap/envelope/"><Body><Done/></Body></Envelope>'

const tools = `import { blobs, service, xlsx } from '@signalbox/sdk'
export const query = service({ name: 'e2e.query', handle: (ctx, { connection, sql }: any) => ctx.conn.sql(connection).query(sql) })
export const book = service({ name: 'e2e.book', handle: (_ctx, rows: any) => blobs.base64(xlsx.format(rows, { columns: ['sku', 'price', { name: 'since', type: 'date' }] })) })`

const table = `CREATE TABLE IF NOT EXISTS prices (sku TEXT PRIMARY KEY, price NUMERIC(12,2) NOT NULL, valid_from DATE, title VARCHAR(20), country TEXT, origin TEXT NOT NULL,
  stock INTEGER, checked TEXT DEFAULT 'no')`

export default async function mapper(kit) {
  const up = await kit.cluster({ demo: false })
  const received = []
  const server = createServer((request, response) => void text(request).then((body) => {
    if (body !== '') received.push({ method: request.method, url: request.url, body, ...(request.headers['x-tenant'] && { tenant: request.headers['x-tenant'], key: request.headers['x-key'] }) })
    return request.url === '/soap' ? response.setHeader('Content-Type', 'text/xml').end(envelope) : request.url.includes('/bad') ? response.writeHead(400, { 'Content-Type': 'text/plain' }).end('unknown order') : response.end()
  })).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const id = await kit.add(up, 'Mapper')
  const env = { ...kit, ...helpers(kit, up), up, id, received, remote: `http://127.0.0.1:${server.address().port}` }
  try {
    await kit.on(id, async () => {
      const definitions = [
        { kind: 'outgoing', name: 'shop', spec: { type: 'sql', driver: 'sqlite', database: 'shop.sqlite', init: [table] } },
        { kind: 'outgoing', name: 'erp', spec: { type: 'http', url: `${env.remote}/soap`, allow: ['127.0.0.1'] } },
        { kind: 'security', name: 'carrier.key', spec: { type: 'apikey', username: 'carrier', header: 'X-Key', key: 'key-of-the-carrier-api' } },
        { kind: 'dictionary', name: 'countries', spec: { table: 'erp,iso\nD,DE\nA,AT' } },
        { kind: 'monitoring', name: 'main', spec: { messages: { keep: 'all', content: 'all' } } },
      ]
      await env.post('apply', { documents: definitions.map((one) => ({ name: 'e2e.json', text: JSON.stringify(one) })) })
      await env.post('deploy', { packages: [{ name: 'e2e', files: { 'tools.ts': { text: tools } } }] })
      for (const scenario of [csvToTable, reopen, oddNames, jsonToREST, messageToFile, xmlToSOAP, orderToOpenAPI]) await scenario(env)
    })
  } finally {
    server.closeAllConnections()
    server.close()
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await up.stop()
  }
}

function helpers({ page, api, at, button, heading }, up) {
  const post = async (path, body) => {
    const response = await api(path, { method: 'POST', body })
    assert.ok(response.status < 300, `${path}: ${JSON.stringify(response.body)}`)
    return response.body
  }
  const fill = (label, value, within = page) => within.getByLabel(label, { exact: true }).fill(value)
  const source = async (service) => (await api(`services/${service}/source`)).body.files
  return {
    post, fill, source,
    target: (name) => page.getByRole('group', { name, exact: true }),
    choose: (name) => page.getByRole('radio', { name, exact: true }).check(),
    query: (connection, sql) => post('services/e2e.query/invoke', { connection, sql }),
    async select(label, option, within = page) {
      await within.getByRole('combobox', { name: label, exact: true }).last().press('ArrowDown') // the target's, if the source has one too
      await page.getByRole('option', { name: option, exact: true }).click()
      await page.keyboard.press('Escape')
    },
    async start(name) {
      await at('/services')
      await heading('Services')
      await at('/guide')
      await page.getByText('Map fields').click()
      await button('Upload file').waitFor()
      await fill('Name', name)
    },
    async upload(name, content, label = 'Upload file') {
      const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(label).click()])
      await chooser.setFiles({ name, mimeType: 'application/octet-stream', buffer: Buffer.from(content) })
    },
    /** Creates the integration, runs the tests of its package, and makes a file channel poll faster. */
    async create(name, service) {
      await button('Create integration').click()
      await heading(`${name} is ready`)
      const report = await post('services/test', { package: { name, files: await source(service) } })
      assert.deepEqual([report.passed, report.failed], [2, 0], JSON.stringify(report))
      const { spec } = (await api(`definitions/channel/${name}`)).body
      const faster = { kind: 'channel', name, spec: { ...spec, file: { ...spec.file, settle: '0s', every: '50ms' } } }
      if (spec.transport === 'file') await post('apply', { documents: [{ name: 'e2e.json', text: JSON.stringify(faster) }] })
    },
    drop(folder, name, content) {
      mkdirSync(join(up.dir, 'files', folder), { recursive: true })
      writeFileSync(join(up.dir, 'next'), content)
      renameSync(join(up.dir, 'next'), join(up.dir, 'files', folder, name))
    },
    /** The content of the files in a folder, once it has that many. */
    files: (folder, count) => until(() => {
      const path = join(up.dir, 'files', folder)
      const names = existsSync(path) ? readdirSync(path).filter((name) => /^\w.*\.(csv|json)$/.test(name)).sort() : []
      return names.length >= count && names.map((name) => readFileSync(join(path, name), 'utf8'))
    }, `${folder} has ${count} files`),
  }
}

const prices = Buffer.from(`SKU;Price;Valid from;Brand;Model;Country;Stock\r
007;1.249,50;01.03.2027;Müller;K1;D;\r
008;on request;02.03.2027;Acme;K2;D;1\r
009;3,00;03.03.2027;Acme;K3;X;1\r
010;0,99;;Acme;;A;12.000\r
`, 'latin1')

async function csvToTable({ page, step, look, start, upload, select, fill, target, create, drop, files, query, button }) {
  await step('a semicolon CSV file is mapped to the real columns of a table, with a preview of rejected rows', async () => {
    await start('prices')
    await look('mapper-empty')
    await upload('prices.csv', prices)
    await select('Connection', 'shop')
    await select('Table', 'prices')
    await page.getByText('3 results, 1 rejected record.').waitFor()
    assert.equal(await page.getByRole('combobox', { name: 'Write mode' }).inputValue(), 'Upsert by sku')
    assert.ok(await button('Create integration').isDisabled(), 'origin is required')
    await fill('Constant or default of origin', 'supplier')
    await fill('Constant or default of stock', '0')
    for (const column of ['Brand', 'Model']) await select('Source of title', column)
    await fill('Separator', ' / ', target('title'))
    await target('country').getByRole('button', { name: 'Options' }).click()
    await select('Dictionary', 'countries', target('country'))
    await select('If a record is invalid', 'Report it and process the others')
    await page.getByText('2 results, 2 rejected records.').waitFor()
    await page.locator('.mapper-results').getByRole('row', { name: '007 1249.50 2027-03-01 Müller / K1 DE supplier 0' }).waitFor()
    await look('mapper-fields')
    await button('Create integration').scrollIntoViewIfNeeded()
    await look('mapper-preview')
  })
  await step('the deployed code stores the previewed rows and reports both rejected ones', async () => {
    await create('prices', 'prices.store')
    drop('prices-in', 'march.csv', prices)
    const reports = (await files('prices-in/rejected', 2)).join('')
    assert.match(reports, /on request/)
    assert.match(reports, /has no iso code for ""X""/)
    const rows = await until(async () => { const all = await query('shop', 'SELECT * FROM prices ORDER BY sku'); return all.length > 0 && all })
    assert.deepEqual(rows.map((row) => Object.values(row).join('|')), ['007|1249.5|2027-03-01|Müller / K1|DE|supplier|0|no', '010|0.99||Acme|AT|supplier|12000|no'])
  })
}

async function reopen({ page, step, look, at, api, post, upload, select, fill, drop, files, query, button, heading, source }) {
  await step('a reopened mapping changes code and channel together, and a rejected record then fails its file', async () => {
    await at('/services/prices.store')
    await page.getByRole('link', { name: 'Edit mapping' }).click()
    await heading('Mapping of prices')
    await fill('Constant or default of origin', 'portal')
    await select('If a record is invalid', 'Fail the file')
    await upload('prices.csv', prices)
    await page.getByText('2 results, 2 rejected records.').waitFor()
    await look('mapper-reopened')
    await button('Deploy mapping').click()
    await heading('prices.store')
    assert.equal((await api('definitions/channel/prices')).body.spec.file.every, '50ms', 'a later change of the channel is retained')
    const header = 'SKU;Price;Valid from;Brand;Model;Country;Stock\n'
    drop('prices-in', 'april.csv', `${header}007;5,00;01.04.2027;Acme;K1;A;3\n`)
    drop('prices-in', 'may.csv', `${header}011;5,00;;Acme;K1;A;3\n012;5,00;;Acme;K1;X;3\n`)
    assert.match((await files('prices-in/failed', 2)).join(''), /lines 2 to 3\): record 2: the dictionary countries has no iso code/)
    const rows = await until(async () => { const all = await query('shop', "SELECT sku, stock FROM prices WHERE origin = 'portal'"); return all.length > 0 && all })
    assert.deepEqual(rows, [{ sku: '007', stock: 3 }])
  })
  await step('the mapper does not overwrite code that was edited manually', async () => {
    await page.getByRole('link', { name: 'Edit mapping' }).click()
    await upload('prices.csv', prices)
    const edited = await source('prices.store')
    edited['src/mapping.ts'].text += '// edited\n'
    await post('deploy', { packages: [{ name: 'prices', files: edited }] })
    await button('Deploy mapping').click()
    await page.getByText('has changed since you opened this mapping').waitFor()
    await at('/services/prices.store')
    await page.getByRole('link', { name: 'Edit mapping' }).click()
    await page.getByText('This package was edited manually').waitFor()
  })
}

async function oddNames({ step, start, upload, select, create, drop, query }) {
  await step('names and values that look like code arrive unchanged in a new table', async () => {
    const row = [['"); DROP TABLE odd; --', '${ctx}'], ['__proto__', "it's"], ['constructor', '\\"'], [':a ? `b` */ \\', '</script>'], ['größe', 'a\u2028b'], ['select', ':select']]
    const csv = [0, 1].map((side) => row.map((pair) => `"${pair[side].replaceAll('"', '""')}"`).join(',')).join('\n')
    await start('odd')
    await upload('odd.csv', csv)
    await select('Unique key', 'select')
    await create('odd', 'odd.store')
    drop('odd-in', 'odd.csv', csv)
    const values = row.map(([name], i) => `"${name.replaceAll('"', '""')}" AS c${i}`).join(', ')
    const [stored] = await until(async () => { const all = await query('odd.db', `SELECT ${values} FROM odd`); return all.length > 0 && all })
    assert.deepEqual(Object.values(stored), row.map(([, value]) => value))
  })
}

const order = (id) => `{"id": "${id}", "placed": "23.11.2026", "buyer": {"name": "Ada", "no": 12345678901234567890},
  "items": [{"sku": "A", "price": "1.249,50"}, {"sku": "B", "price": 2.5}]}`

async function jsonToREST({ page, step, look, start, choose, fill, select, create, button, received, remote, up }) {
  await step('a JSON order with a list is sent to an API, whose rejection is an error', async () => {
    await start('orders')
    for (const card of ['REST', 'Public', 'HTTP API']) await choose(card)
    await button('Paste text').click()
    await fill('Sample text', order('4711'))
    await fill('URL', remote)
    await select('Method', 'PUT')
    await fill("Path below the connection's URL", '/orders/{id}')
    await page.getByLabel('Example').fill('{"placed": "2026-01-31", "buyerName": "", "buyer_no": 1, "note": "", "lines": [{"sku": "", "price": 1.5}]}')
    await page.getByText('1 result, 0 rejected records.').waitFor()
    await look('mapper-rest')
    await create('orders', 'orders.forward')
    const send = (body) => fetch(`${up.traffic}/orders`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body })
    assert.equal((await send(order('a/1'))).status, 200)
    const body = '{"placed":"2026-11-23","buyerName":"Ada","buyer_no":12345678901234567890,"lines":[{"sku":"A","price":1249.5},{"sku":"B","price":2.5}]}'
    assert.deepEqual(received.splice(0), [{ method: 'PUT', url: '/orders/a%2F1', body }])
    assert.match(await (await send('{"other": 1}')).text(), /expected at least one of these fields/)
    assert.match(await (await send(order('bad'))).text(), /the API returned 400 for request 1 of 1: unknown order/)
    assert.equal(received.splice(0).length, 1)
  })
}

async function messageToFile({ page, step, start, choose, fill, select, target, create, button, post, files, api }) {
  await step('a stored message is the sample, and its repeated elements become the rows of a CSV file', async () => {
    const failed = await until(async () => (await api('messages?service=orders.forward')).body.items.find((one) => one.error?.includes('API returned')))
    await start('lines')
    for (const card of ['Topic', 'File']) await choose(card)
    await button('Stored message').click()
    await page.getByRole('combobox', { name: 'Message', exact: true }).fill(failed.cid)
    await page.getByRole('option', { name: failed.cid }).click()
    await page.getByLabel('Example').fill('id;placed;sku;price')
    await select('One result for each', 'items[]')
    for (const name of ['placed', 'price']) await target(name).getByRole('button', { name: 'Options' }).click()
    await select('Type', 'Date', target('placed'))
    await fill('Target format', 'MM/dd/yyyy', target('placed'))
    await select('Type', 'Number', target('price'))
    await fill('Round to places', '3', target('price'))
    await select('Target format', '1249,50', target('price'))
    await create('lines', 'lines.write')
    await post('topics/lines/publish', `{"body": ${order('9')}}`)
    assert.deepEqual(await files('lines-out', 1), ['id;placed;sku;price\n9;11/23/2026;A;1249,500\n9;11/23/2026;B;2,500\n'])
  })
}

async function xmlToSOAP({ page, step, start, choose, upload, fill, select, create, drop, received, post, query, api }) {
  const line = (sku) => `<o:line no="${sku}"><o:quantity unit="pc">2</o:quantity></o:line>`
  const document = (...orders) => `<o:orders xmlns:o="urn:o">${orders.map((lines, i) => `<o:order><o:id>${i}</o:id>${lines.map(line).join('')}</o:order>`).join('')}</o:orders>`
  await step('repeated XML elements are read in batches and sent to a SOAP operation', async () => {
    await start('stock')
    await upload('orders.xml', document(['A', 'B'], ['C']))
    await choose('SOAP')
    await select('Connection', 'erp')
    await fill('Operation', '{urn:stock}Reserve')
    await page.getByLabel('Example').fill('{"id": "", "line": [{"no": "", "quantity": 1}]}')
    await page.getByText('2 results, 0 rejected records.').waitFor()
    await create('stock', 'stock.forward')
    assert.equal((await api('definitions/channel/stock')).body.spec.file.record, 'orders/order')
    drop('stock-in', 'one.xml', document(['Z']))
    const { body } = await until(() => received[0])
    assert.match(body.replace(/<(\/?)\w+:/g, '<$1'), /<Reserve[^>]*><id>0<\/id><line><no>Z<\/no><quantity>2<\/quantity><\/line><\/Reserve>/)
  })
  await step('a workbook fills a new table', async () => {
    const book = Buffer.from(await post('services/e2e.book/invoke', [{ sku: '007', price: 19.9, since: '2026-01-31' }]), 'base64')
    await start('book')
    await upload('book.xlsx', book)
    await create('book', 'book.store')
    drop('book-in', 'book.xlsx', book)
    const [row] = await until(async () => { const all = await query('book.db', 'SELECT * FROM book'); return all.length > 0 && all })
    assert.equal(Object.values(row).join('|'), '007|19.9|2026-01-31')
  })
}

const carrier = (url) => `openapi: 3.1.0
servers: [{url: "${url}/v1"}]
paths:
  /shipments: {get: {}, post: {requestBody: {content: {text/csv: {}}}}}
  /depots: {post: {requestBody: {content: {application/json: {schema: {$ref: other.yaml}}}}}}
  /shipments/{order-id}:
    put:
      summary: Ship an order
      parameters: [{name: order-id, in: path}, {name: X-Tenant, in: header, required: true}, {name: mode, in: query, required: true, schema: {enum: [air, road]}}]
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Shipment"}}}}
components:
  securitySchemes: {key: {type: apiKey, in: header, name: X-Key}}
  schemas:
    Shipment:
      required: [buyerName]
      properties:
        buyerName: {type: string, maxLength: 40}
        placed: {type: string, format: date}
        depot: {properties: {id: {type: integer}}}
        lines: {items: {properties: {sku: {type: string}, price: {type: number}}}}
`.replaceAll('\n', '\r\n')

async function orderToOpenAPI({ page, step, look, at, api, app, post, start, choose, fill, select, upload, create, button, heading, received, remote, up, id }) {
  await step('a JSON order is sent to an operation of an OpenAPI document, and gets a business key', async () => {
    await start('ship')
    for (const card of ['REST', 'Public', 'HTTP API']) await choose(card)
    await page.getByRole('radio', { name: 'Accept at once' }).check()
    await upload('order.json', order('1'))
    await upload('carrier.yaml', Buffer.from(`\ufeff${carrier(remote)}`, 'utf16le'), 'Upload OpenAPI document')
    await page.getByText('1 warning').click()
    await select('Credential of the API', 'carrier.key')
    await select('Operation', 'PUT /shipments/{order-id} – Ship an order')
    await select('Source of {order-id}', 'id')
    await fill('Constant or default of headers.X-Tenant', 'acme')
    await fill('Constant or default of query.mode', 'air')
    await select('Business keys', 'id')
    await page.getByText('The API has a private address').waitFor()
    await fill('Allowed private networks', '127.0.0.1')
    await page.getByText('1 result, 0 rejected records.').waitFor()
    await look('mapper-openapi')
    await button('Use an example instead').scrollIntoViewIfNeeded()
    await look('mapper-openapi-target')
    await create('ship', 'ship.forward')
    await page.getByText('--data-binary "@$FILE"').waitFor()
    received.length = 0
    const send = (number) => fetch(`${up.traffic}/ship`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: order(number) })
    assert.equal((await send('4712')).status, 202)
    await until(() => received[0])
    const body = '{"buyerName":"Ada","placed":"2026-11-23","lines":[{"price":1249.5,"sku":"A"},{"price":2.5,"sku":"B"}]}'
    assert.deepEqual(received, [{ method: 'PUT', url: '/v1/shipments/4712?mode=air', body, tenant: 'acme', key: 'key-of-the-carrier-api' }])
    await send('bad')
    const rejected = await until(async () => (await api('messages?channel=ship&unresolved=true')).body.items[0])
    assert.match(rejected.error, /unknown order/)
  })
  await step('the mapping reopens without its document, and its business keys can be replaced', async () => {
    await at('/services/ship.forward')
    await page.getByRole('link', { name: 'Edit mapping' }).click()
    await upload('order.json', order('1'))
    await page.getByRole('combobox', { name: 'Business keys' }).press('Backspace')
    await select('Business keys', 'buyer.no')
    await button('Deploy mapping').click()
    await heading('ship.forward')
    assert.deepEqual((await api('definitions/channel/ship')).body.spec.track, { no: 'buyer.no' })
  })
  await step('a support user finds the order by its number', async () => {
    const account = { name: 'desk', role: 'support', password: 'correct horse battery staple' }
    await post('accounts', account)
    await app(`clusters/${id}/sign-in`, { method: 'POST', body: { account: account.name, password: account.password } })
    await at('/messages')
    await fill('Key or text', '4712')
    await page.keyboard.press('Enter')
    await page.locator('.key-timeline').getByText(/PUT \/shipments\/4712 → 200/).waitFor()
  })
}
