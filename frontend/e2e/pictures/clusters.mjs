// The clusters that the pictures show. Each starts when a picture first needs it.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { until } from '../kit.mjs'
import { pgpKey } from '../pgp.mjs'

const products = [{ code: 'LAMP-20W', name: 'LED lamp 20 W', price: 14.5 }, { code: 'DIM-1', name: 'Dimmer', price: 12.5 }, { code: 'CABLE-5M', name: 'Cable, 5 m', price: 3.2 }]

const stockList = 'Item,Name,Price,Quantity\nLAMP-20W,LED lamp 20 W,14.50,120\nDIM-1,Dimmer,12.50,35\nCABLE-5M,"Cable, 5 m",3.20,400\n'

const warehouseCode = `import { service, ServiceError, workflow } from "@signalbox/sdk";
const closed = () => new ServiceError("carrier.closed", "The carrier's system is closed for maintenance", 500);
export const book = service({ name: "shipments.book", handle() { throw closed(); } });
export const post = service({ name: "bookings.post", handle() { throw new ServiceError("bookings.amount", "The amount is not a number", 422); } });
export const pay = service({ name: "invoices.pay", handle(ctx, invoice: any) {
  ctx.once("payment/" + invoice.number, () => { throw new ServiceError("bank.timeout", "The bank did not respond", 504); });
} });
export const confirm = service({ name: "orders.confirm", handle: () => ({}) });
export const charge = service({ name: "orders.charge", handle(_ctx, order: any) {
  if (order.amount > 1000) throw new ServiceError("card.declined", "The card was declined", 402);
} });
export const ship = service({ name: "orders.ship", handle() { throw closed(); } });
export const fulfil = workflow({ name: "orders.fulfil", id: (order: any) => "order-" + order.no, run(w, order: any) {
  w.step("confirm", "orders.confirm", order);
  w.step("charge", "orders.charge", order);
  w.step("ship", "orders.ship", order, { attempts: 2, delay: "10ms" });
} });
`

const workbookCode = `import { blobs, service, xlsx } from "@signalbox/sdk";
export const write = service({ name: "workbook.write", handle: (_ctx, rows: any) => blobs.base64(xlsx.format(rows)) });
`

/** A disabled connection is never contacted. */
export const carrier = (host, timeout) => ({ url: `https://${host}.example/v2`, timeout, enabled: false })

export const topicChannel = (service) => ({ transport: 'topic', topic: { name: service }, service, attempts: 1 })

/** Saves a running cluster in the app, and returns its operations. */
export async function connect(kit, up, profile) {
  const id = await kit.add(up, profile.name)
  const { urls, fingerprint } = (await kit.app('clusters')).body.items.find((one) => one.id === id)
  await kit.app(`clusters/${id}`, { method: 'PUT', body: { urls, fingerprint, ...profile } })
  const api = async (path, body, method = 'POST') => {
    const response = await kit.app(`clusters/${id}/v1/${path}`, body && { method, body })
    assert.ok(response.status < 300, `${path}: ${JSON.stringify(response.body)}`)
    return response.body
  }
  const documentOf = ([key, spec]) => ({ name: key, text: JSON.stringify({ kind: key.split('/')[0], name: key.split('/')[1], spec }) })
  const put = (all, reason) => api('apply', { reason, documents: Object.entries(all).map(documentOf) })
  await put({ 'alert/disk': { condition: 'disk', enabled: false } }, 'Use the disk monitoring of the hosts')
  return {
    id, up, api, put,
    at: (path) => kit.page.evaluate((to) => { location.hash = to }, `#/c/${id}${path}`),
    deploy: (name, text) => api('deploy', { packages: [{ name, files: { 'main.ts': { text } } }] }),
    drop: (folder, name, text) => {
      const { dir } = up.nodes[0]
      mkdirSync(join(dir, 'files', folder), { recursive: true })
      writeFileSync(join(dir, 'next'), text)
      renameSync(join(dir, 'next'), join(dir, 'files', folder, name))
    },
  }
}

/** The demo, with the connections that the recipes use. */
async function test(kit, stops) {
  const supplier = createServer((request, response) => {
    const items = /page=(?!1\b)/.test(request.url) ? [] : products
    response.setHeader('Content-Type', 'application/json').end(JSON.stringify({ items }))
  })
  await once(supplier.listen(0, '127.0.0.1'), 'listening')
  stops.push(() => supplier.close())
  const api = { url: `http://127.0.0.1:${supplier.address().port}`, allow: ['127.0.0.1'] }
  const init = [
    'CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, customer TEXT, exported INTEGER)',
    "INSERT OR IGNORE INTO orders VALUES (4711, 'Harbor Foods', 0), (4712, 'Alpine Tools', 0)",
  ]
  const cluster = await connect(kit, kit.up, { name: 'Test', environment: 'test', colour: '#9c36b5' })
  await cluster.put({
    'outgoing/supplier': api, 'outgoing/carrier-de': api, 'outgoing/carrier-fr': api,
    'outgoing/carrier': carrier('test.carrier', '9s'),
    'outgoing/shop': { type: 'sql', driver: 'sqlite', database: 'shop.sqlite', init },
    'outgoing/mail': { type: 'smtp', host: 'mail.example', smtp: { from: 'signalbox@example.com' }, enabled: false },
    'outgoing/plant-broker': { type: 'mqtt', host: 'broker.example', enabled: false },
    'outgoing/bank': { type: 'sftp', host: 'sftp.bank.example', username: 'shop', password: 'not a real password', enabled: false },
    'security/bank-key': { type: 'pgp', pgp: { private_key: pgpKey() } },
  })
  await cluster.deploy('workbook', workbookCode)
  cluster.drop('demo-inbox', 'stock.csv', stockList)
  return cluster
}

/** Three nodes with the demo under traffic. */
async function orders(kit, stops) {
  const cluster = await connect(kit, await kit.cluster({ nodes: 3 }), { name: 'Orders', environment: 'production', colour: '#0b7285' })
  await cluster.put({ 'outgoing/carrier': carrier('carrier', '5s'), 'outgoing/customs': carrier('customs', '20s') }, 'Prepare the new carrier')
  await cluster.api('jobs/demo.traffic/run', { payload: { seconds: 3600, outage: false } })
  cluster.drop('demo-inbox', 'stock.csv', stockList)

  // The demo's own traffic reaches only one node.
  const list = ({ traffic }) => fetch(`${traffic}/demo/orders`).then((response) => response.text()).catch(() => undefined)
  const timer = setInterval(() => cluster.up.nodes.forEach(list), 500)
  stops.push(() => clearInterval(timer))

  // The test cluster has the same approval, and the to-do list should show it once.
  await until(async () => (await cluster.api('todo')).items.some(({ kind }) => kind === 'approval'), 'the purchase waits')
  await cluster.api('workflow-runs/signal', { runs: [{ workflow: 'demo.purchases.approve', id: 'PR-1001' }], signal: 'approved' })
  return { ...cluster, started: performance.now() }
}

const loadIntoTable = (name, fields) => ({
  version: 1, name, keys: { item: 'Item' },
  source: {
    channel: { transport: 'file', connection: `${name}.inbox`, file: { pattern: '*.csv', settle: '0s', every: '1s' } },
    format: 'csv', decimal: 'point', fields: Object.entries(fields).map(([path, type]) => ({ path, type })),
  },
  targets: [{
    name: 'table', connection: 'warehouse.db', sql: { driver: 'sqlite', table: name, mode: 'upsert', key: ['item'], create: true },
    fields: Object.entries(fields).map(([from, type]) => ({ to: from.toLowerCase(), type, value: { from } })),
  }],
})

/** A cluster with one of each thing that needs a repair. */
async function warehouse(kit) {
  const cluster = await connect(kit, await kit.cluster({ demo: false }), { name: 'Warehouse', environment: 'production', colour: '#5c940d' })
  const { api, put, drop } = cluster
  await cluster.deploy('logistics', warehouseCode)
  await put({
    'channel/shipments': topicChannel('shipments.book'), 'channel/bookings': topicChannel('bookings.post'), 'channel/invoices': topicChannel('invoices.pay'),
    'outgoing/warehouse.db': { type: 'sql', driver: 'sqlite', database: 'warehouse.sqlite' },
    'outgoing/stock.inbox': { type: 'folder', folder: { root: 'stock' } },
    'outgoing/returns.inbox': { type: 'folder', folder: { root: 'returns' } },
  })
  await api('integration-editor/save', { model: loadIntoTable('stock', { Item: 'text', Name: 'text', Quantity: 'integer' }) })
  await api('integration-editor/save', { model: loadIntoTable('returns', { Item: 'text', Price: 'decimal' }) })
  drop('stock', 'monday.csv', 'Item,Name,Quantity\nLAMP-20W,LED lamp 20 W,120\nDIM-1,Dimmer,twelve\nCABLE-5M,"Cable, 5 m",400\n')
  drop('returns', 'returns.csv', 'Item,Price\nDIM-1,free\n')
  await api('topics/invoices.pay/publish', { body: { number: 'R-1001' } })
  await api('topics/bookings.post/publish', { body: { account: '4400', amount: 'twelve' } })
  for (const order of [4708, 4709, 4710]) await api('topics/shipments.book/publish', { body: { order } })
  for (const order of [{ no: 4711, amount: 86 }, { no: 4712, amount: 1249 }]) await api('services/orders.fulfil/invoke', order)
  return cluster
}

export function makeClusters(kit, stops) {
  const lazy = (start) => {
    let started
    return () => (started ??= start(kit, stops))
  }
  return { test: lazy(test), orders: lazy(orders), warehouse: lazy(warehouse) }
}
