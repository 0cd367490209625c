// The integration builder: jobs from the gallery are completed without code, and checked at their targets.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { builderDriver } from './builderdriver.mjs'
import { dataDriver } from './datadriver.mjs'
import { until } from './kit.mjs'

const pages = { 1: [{ code: '007' }, { code: 'unknown' }], 2: [{ code: '010' }] }

/** Lists 26 articles on pages that count from 0. Only a header shows that there are several. */
function stockPage(url, response) {
  const start = 10 * Number(/page=(\d+)/.exec(url)?.[1] ?? 0)
  const articles = Array.from({ length: 26 }, (_, i) => ({ sku: `A${i}` }))
  response.setHeader('Content-Type', 'application/json').setHeader('X-Total-Count', 26).end(JSON.stringify(articles.slice(start, start + 10)))
}

const table = `CREATE TABLE IF NOT EXISTS prices (sku TEXT PRIMARY KEY, price NUMERIC(12,2) NOT NULL, valid_from DATE, title VARCHAR(20), country TEXT, origin TEXT NOT NULL,
  stock INTEGER, checked TEXT DEFAULT 'no')`

export default async function mapper(kit) {
  const up = await kit.cluster({ demo: false })
  const received = []
  const server = createServer((request, response) => void text(request).then((body) => {
    if (body !== '') received.push({ method: request.method, url: request.url, body, ...(request.headers['x-tenant'] && { tenant: request.headers['x-tenant'], key: request.headers['x-key'] }) })
    if (request.url.startsWith('/items')) return response.setHeader('Content-Type', 'application/json').end(JSON.stringify({ items: pages[/page=(\d+)/.exec(request.url)?.[1] ?? 1] ?? [] }))
    if (request.url.startsWith('/stock')) return stockPage(request.url, response)
    return response.end()
  })).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const id = await kit.add(up, 'Mapper')
  const env = { ...kit, ...builderDriver(kit), ...dataDriver(kit, up), up, id, received, remote: `http://127.0.0.1:${server.address().port}` }
  try {
    await kit.on(id, async () => {
      const definitions = [
        { kind: 'outgoing', name: 'shop', spec: { type: 'sql', driver: 'sqlite', database: 'shop.sqlite', init: [table] } },
        { kind: 'security', name: 'carrier.key', spec: { type: 'apikey', username: 'carrier', header: 'X-Key', key: 'key-of-the-carrier-api' } },
        { kind: 'dictionary', name: 'countries', spec: { table: 'erp,iso\nD,DE\nA,AT' } },
        { kind: 'monitoring', name: 'main', spec: { messages: { keep: 'all', content: 'all' } } },
      ]
      await env.post('apply', { documents: definitions.map((one) => ({ name: 'e2e.json', text: JSON.stringify(one) })) })
      await env.deployTools()
      for (const scenario of [csvToTable, repair, oddNames, listOfRecords, pagesWithLookup, proposedPaging, groupToFiles, differingGroup, german, orderToOpenAPI]) await scenario(env)
    })
  } finally {
    server.closeAllConnections()
    server.close()
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await up.stop()
  }
}

const prices = Buffer.from(`SKU;Price;Valid from;Brand;Model;Country;Stock\r
007;1.249,50;01.03.2027;Müller;K1;D;\r
008;on request;02.03.2027;Acme;K2;D;1\r
009;3,00;03.03.2027;Acme;K3;X;1\r
010;0,99;;Acme;;A;12.000\r
`, 'latin1')

async function csvToTable({ page, step, look, start, upload, part, select, fill, group, options, constant, counts, create, drop, rows, button, source }) {
  await step('a CSV file is mapped to the columns of a table, beside its results and rejected lines', async () => {
    await start('Load files into a table', 'prices')
    await upload('prices.csv', prices)
    await part('SQL table')
    await select('Connection', 'shop')
    await select('Table', 'prices')
    await page.getByText('“origin” needs a field or a constant').waitFor()
    assert.ok(await button('Create integration').isDisabled())
    await constant('origin', 'supplier')
    await options('stock')
    await fill('Default if empty', '0')
    await select('Value of title', 'Text with fields')
    await fill('Text', 'by ', group('title'))
    await button('Insert a field into Text').click()
    await page.getByRole('menuitem', { name: 'Brand' }).click()
    await options('country')
    await select('Dictionary', 'countries')
    await counts(4, 2, 0, 2)
    await group('Results').getByRole('row', { name: /007 1249.50? 2027-03-01 by Müller DE supplier 0/ }).waitFor()
    await group('Rejected records').getByRole('row').filter({ hasText: /^3price: "on request"/ }).waitFor()
    await look('builder-table')
  })
  await step('the table gets the previewed rows, and the package has no value of the sample', async () => {
    await create('prices')
    drop('prices-in', 'march.csv', prices)
    assert.deepEqual(await rows('shop', 'SELECT * FROM prices ORDER BY sku'), ['007|1249.5|2027-03-01|by Müller|DE|supplier|0|no', '010|0.99||by Acme|AT|supplier|12000|no'])
    assert.doesNotMatch(JSON.stringify(await source('prices.run')), /Müller|Acme/)
  })
}

async function repair({ page, step, look, at, api, post, part, fill, group, counts, drop, rows, button, submit, dialog, source }) {
  const save = async () => {
    await submit('Save and deploy')
    await page.waitForURL(/integrations\/prices$/)
  }
  await step('a failed file opens in the editor, and one click repoints its renamed column', async () => {
    const april = 'SKU;Price;Valid from;Brand;Model;Country;In stock\n007;5,00;01.04.2027;Acme;K1;A;3\n'
    drop('prices-in', 'april.csv', april)
    await until(async () => (await api('messages?channel=prices&unresolved=true')).body.items.some((one) => one.error?.includes('Stock')))
    await at('/integrations/prices')
    await page.locator('a[href*="guide?edit=prices&"]').click()
    await button('Use “In stock” instead').waitFor()
    await look('builder-repair')
    await button('Use “In stock” instead').click()
    await counts(1, 1, 0, 0)
    const held = []
    await page.route('**/integration-editor/save', (route) => { held.push(route) })
    await button('Review changes').click()
    assert.ok(await button('Save and deploy').isDisabled(), 'it waits for the difference')
    await (await until(() => held[0])).continue()
    await page.unroute('**/integration-editor/save')
    await dialog.getByText('Field stock changed').waitFor()
    await dialog.locator('[data-rehearsal]:not([data-rehearsal=running])').waitFor()
    await dialog.locator('.fold').getByText('Details', { exact: true }).click()
    await dialog.locator('[data-sign="+"]').getByText('In stock').first().waitFor()
    await look('builder-review')
    await save()
    assert.equal((await api('definitions/channel/prices')).body.spec.file.every, '50ms', 'a later change of the channel is retained')
    drop('prices-in', 'again.csv', april)
    assert.deepEqual(await rows('shop', 'SELECT sku, price FROM prices WHERE stock = 3'), ['007|5'])
  })
  await step('an integration is changed without a sample, and manually edited code is replaced only on request', async () => {
    const edited = await source('prices.run')
    edited['src/integration.ts'].text += '// by a colleague\n'
    await post('deploy', { packages: [{ name: 'prices', files: edited }] })
    await at('/services/prices.run')
    await page.getByRole('link', { name: 'Edit integration' }).click()
    await part('SQL table')
    await fill('Constant', 'portal', group('origin'))
    await page.getByRole('tab', { name: 'Package files' }).click()
    await page.locator('.cm-content').getByText('name: prices').first().waitFor()
    await button('Review changes').click()
    await dialog.getByText('Edited manually: src/integration.ts').waitFor()
    assert.ok(await button('Save and deploy').isDisabled())
    await page.getByLabel('Overwrite the manual changes').check()
    await save()
    const saved = await source('prices.run')
    assert.deepEqual((saved['integration.yaml'].text + saved['src/integration.ts'].text).match(/constant: (portal|supplier)|colleague/g), ['constant: portal'])
  })
}

async function oddNames({ step, start, upload, create, drop, rows }) {
  await step('names and values that look like code arrive unchanged in a new table', async () => {
    const row = [['"); DROP TABLE odd; --', '${ctx}'], ['__proto__', "it's"], ['constructor', '\\"'], [':a ? `b` */ \\', '</script>'], ['größe', 'a\u2028b'], ['select', ':select']]
    const csv = [0, 1].map((side) => row.map((pair) => `"${pair[side].replaceAll('"', '""')}"`).join(',')).join('\n')
    await start('Load files into a table', 'odd')
    await upload('odd.csv', csv)
    await create('odd')
    drop('odd-in', 'odd.csv', csv)
    const values = row.map(([name], i) => `"${name.replaceAll('"', '""')}" AS c${i}`).join(', ')
    assert.deepEqual(await rows('odd.db', `SELECT ${values} FROM odd`), [row.map(([, value]) => value).join('|')])
  })
}

async function listOfRecords({ page, step, start, upload, part, append, select, counts, group, button, dialog }) {
  await step('the targets follow a later choice of the list of records', async () => {
    await start('Load files into a table', 'people')
    await upload('people.json', '{"batch": "B1", "people": [{"id": 1, "name": "Ada"}, {"id": 2, "name": "Bob"}]}')
    await part('SQL table')
    await select('One result for each', 'people[]')
    await append('target', 'File')
    await select('Format', 'JSON')
    await counts(1, 1, 0, 0)
    await part('Files')
    await select('List of records', 'people[]')
    await counts(2, 2, 0, 0)
    await part('File')
    assert.equal(await group('Results').innerText(), 'id\tname\tbatch\n1\tAda\tB1\n2\tBob\tB1')
    await button('Discard changes').click()
    await dialog.getByRole('button', { name: 'Discard changes' }).click()
    await page.locator('.builder-job').first().waitFor()
  })
}

const order = (id) => `{"id": "${id}", "placed": "23.11.2026", "buyer": {"name": "Ada", "no": 12345678901234567890},
  "items": [{"sku": "A", "price": "1.249,50"}, {"sku": "B", "price": 2.5}]}`

async function proposedPaging({ page, step, start, fill, select, counts, button, dialog }) {
  await step('the paging of an API is proposed, so that the sample has all its records', async () => {
    await start('Copy from an API to a table', 'stock')
    await select('Connection', 'catalog')
    await fill('Path below the URL', '/stock')
    await button('Fetch sample').click()
    await counts(26, 26, 0, 0)
    assert.equal(await page.getByRole('combobox', { name: 'Paging', exact: true }).inputValue(), 'Page number')
    await button('Discard changes').click()
    await dialog.getByRole('button', { name: 'Discard changes' }).click()
    await page.locator('.builder-job').first().waitFor()
  })
}

async function pagesWithLookup({ page, step, look, start, append, fill, select, counts, create, button, dialog, rows, remote }) {
  await step('a connection is set up midway, and the pages of its API are looked up in a table', async () => {
    await start('Copy from an API to a table', 'items')
    await fill('Path below the URL', '/items')
    await select('Paging', 'Page number')
    await button('Set up another connection').click()
    await dialog.getByLabel('Name', { exact: true }).fill('catalog')
    await dialog.locator('[data-input="/url"]').fill(remote)
    await dialog.locator('[data-pointer="/allow"]').getByRole('button', { name: /^Add/ }).click()
    await dialog.locator('[data-pointer="/allow"] input').fill('127.0.0.1')
    await button('Test and save').click()
    await button('Fetch sample').click()
    await counts(3, 3, 0, 0)
    await look('builder-request')
    await append('step', 'Look up')
    await select('Connection', 'shop')
    await page.getByRole('combobox', { name: 'Table', exact: true }).and(page.locator('[aria-invalid="true"]')).waitFor()
    assert.equal(await page.getByText('lookup.table').count(), 0)
    await select('Table', 'prices')
    await select('Columns to match', 'sku')
    await select('Value of sku', 'code')
    await counts(3, 2, 0, 1)
    await look('builder-lookup')
    await create('items')
    await button('Run now').click()
    // Each page is written separately, and the schedule can add a second run.
    assert.deepEqual(await rows('items.db', 'SELECT DISTINCT code, stock FROM items ORDER BY code', 2), ['007|3', '010|12000'])
  })
}

async function groupToFiles({ page, step, look, start, upload, append, part, fill, select, counts, create, button, post, drop, files, source }) {
  await step('the rows of a workbook are filtered, computed and grouped into one document per order', async () => {
    const lines = [['A1', 2, 1.5], ['B2', 1, 4], ['A1', 3, 2], ['Total', 6, 0]].map(([no, qty, price]) => ({ no, qty, price }))
    const book = Buffer.from(await post('services/e2e.book/invoke', lines), 'base64')
    await start('Group rows into documents', 'lines')
    await upload('lines.xlsx', book)
    await append('step', 'Filter')
    await button('Move earlier').click()
    await select('Field', 'no')
    await select('Comparison', 'is not')
    await select('Value', 'Total')
    await append('step', 'Compute')
    await button('Move earlier').click()
    await select('Value', 'Function')
    await select('Function', 'Number: multiply')
    await select('Value 1', 'qty')
    await select('Value 2', 'price')
    await page.getByRole('columnheader', { name: '$value' }).waitFor()
    await look('builder-compute')
    await part('Group')
    await select('Group by', 'no')
    await button('Add sum or count').click()
    await select('Field', '$value')
    await part('File')
    await fill('File name', 'order-{no}.json')
    await page.getByText('Get the fields from an example').click()
    await fill('Example', '{"no": "", "total": 1.5, "lines": [{"qty": 1}]}')
    await counts(4, 3, 1, 0)
    await part('General')
    await page.getByLabel('Store the sample').check()
    await create('lines')
    drop('lines-in', 'lines.xlsx', book)
    assert.deepEqual((await files('lines-out', 2)).map((one) => JSON.parse(one)), [{ no: 'A1', total: 9, lines: [{ qty: 2 }, { qty: 3 }] }, { no: 'B2', total: 4, lines: [{ qty: 1 }] }])
    const generated = await source('lines.run')
    assert.match(generated['integration.yaml'].text, /B2/)
    const report = await post('services/test', { package: { name: 'lines', files: generated } })
    assert.ok(report.passed > 0 && report.failed === 0, JSON.stringify(report))
  })
}

async function differingGroup({ page, step, look, start, upload, part, fill, select, counts, create, button, drop, files }) {
  await step('a group whose records differ is accepted with its first value, and its rows retain theirs', async () => {
    const csv = 'no,depot\nA1,Ulm\nA1,Hof\nB2,Ulm\n'
    await start('Group rows into documents', 'depots')
    await upload('depots.csv', csv)
    await part('Group')
    await select('Group by', 'no')
    await part('File')
    await counts(3, 3, 0, 0)
    await fill('File name', '{no}-{depot}.json')
    await counts(3, 1, 0, 2)
    await page.getByText('different values in “depot”').waitFor()
    await look('builder-differing')
    await button('Use the first value').click()
    await counts(3, 3, 0, 0)
    assert.equal(await page.getByLabel('File name', { exact: true }).inputValue(), '{no}-{$first_depot}.json')
    await create('depots')
    drop('depots-in', 'depots.csv', csv)
    assert.match((await files('depots-out', 2))[0], /Ulm.*Hof/s)
  })
}

async function german({ page, step, look, at, part, button, dialog }) {
  const language = async (code) => {
    await page.evaluate((to) => localStorage.setItem('signalbox.language', to), code)
    await page.reload()
  }
  await step('four targets and the write mode fit the smallest window in German', async () => {
    await at('/guide?edit=prices')
    await language('de')
    for (const kind of [/^Datei/, /^Datei/, /^HTTP-API/]) {
      await button('Ziel hinzufügen').click()
      await page.getByRole('menuitem', { name: kind }).click()
    }
    const url = page.getByPlaceholder('https://api.example.com').and(page.locator('[aria-invalid="true"]'))
    assert.ok(await url.evaluate((input) => getComputedStyle(input, '::placeholder').color !== getComputedStyle(input).color), 'a placeholder does not look like invalid input')
    await part('SQL-Tabelle')
    assert.ok(await page.getByRole('combobox', { name: 'Schreibmodus' }).evaluate((input) => input.scrollWidth <= input.clientWidth))
    assert.equal(await page.locator('.builder-section').evaluateAll((all) => new Set(all.map((one) => one.offsetTop)).size), 1)
    await look('builder-german')
    await button('Änderungen verwerfen').click()
    await dialog.getByRole('button', { name: 'Änderungen verwerfen' }).click()
    await page.waitForURL(/integrations\/prices$/)
    await language('en')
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

async function orderToOpenAPI({ page, step, look, at, app, post, start, part, append, constant, counts, files, fill, select, upload, create, button, submit, received, remote, up, id }) {
  await step('a JSON order reaches an OpenAPI operation, and is routed to a file after a change', async () => {
    await start('Forward a webhook to an API', 'ship')
    await upload('order.json', order('1'))
    await part('HTTP API')
    await upload('carrier.yaml', Buffer.from(`\ufeff${carrier(remote)}`, 'utf16le'), 'Upload OpenAPI document')
    await select('Credential of the API', 'carrier.key')
    await select('Operation', 'PUT /shipments/{order-id} – Ship an order')
    await select('Value of {order-id}', 'id')
    await constant('headers.X-Tenant', 'acme')
    await constant('query.mode', 'air')
    await page.getByText('The API has a private address').waitFor()
    await fill('Allowed private networks', '127.0.0.1')
    await counts(1, 1, 0, 0)
    await look('builder-openapi')
    await part('General')
    await page.locator('.mantine-Pill-label', { hasText: /^id$/ }).waitFor()
    await create('ship')
    const [key] = /\w{48}/.exec(await page.getByLabel('API key', { exact: true }).textContent())
    await page.getByText('Example request').click()
    await page.getByText('--data-binary "@$FILE"').waitFor()
    received.length = 0
    const send = (number) => fetch(`${up.traffic}/ship`, { method: 'POST', headers: { 'Content-Type': 'application/json', 'X-API-Key': key }, body: order(number) })
    assert.equal((await send('4712')).status, 202)
    await until(() => received[0])
    const body = '{"buyerName":"Ada","placed":"2026-11-23","lines":[{"price":1249.5,"sku":"A"},{"price":2.5,"sku":"B"}]}'
    assert.deepEqual(received, [{ method: 'PUT', url: '/v1/shipments/4712?mode=air', body, tenant: 'acme', key: 'key-of-the-carrier-api' }])
    await at('/guide?edit=ship')
    await part('HTTP API')
    await page.getByText('More settings').click()
    await select('Receives', 'Records that meet a condition')
    await select('Field', 'buyer.name')
    await fill('Value', 'Grace')
    await append('target', 'File')
    await select('Receives', 'The remaining records')
    await select('One result for each', 'items[]')
    await button('Review changes').click()
    await submit('Save and deploy')
    await page.getByRole('link', { name: 'Open integration' }).waitFor()
    await send('4713')
    assert.match((await files('ship-out', 1))[0], /4713.*12345678901234567890.*A.*\s+4713.*B/)
    assert.equal(received.length, 1)
  })
  await step('a support user finds the order by its number', async () => {
    const account = { name: 'desk', role: 'support', password: 'correct horse battery staple' }
    await post('accounts', account)
    await app(`clusters/${id}/sign-in`, { method: 'POST', body: { account: account.name, password: account.password } })
    await at('/messages')
    await fill('Key or text', '4712')
    await page.keyboard.press('Enter')
    await page.locator('.key-timeline').getByText(/PUT \/shipments\/\{order-id\} → 200/).waitFor() // the value is content
  })
}
