// The builder reads and writes files with a layout, reads EDI, and writes workbooks with subtotals.
import assert from 'node:assert/strict'
import { builderDriver } from './builderdriver.mjs'
import { dataDriver } from './datadriver.mjs'

const stock = '00W1  20270301\n10A1001 Hex bolt    000012500+\n10A1002 Nut         000000750-\n10B2001 Washer      000100000+\n99000003000000111750\n'
const order = "UNB+UNOC:3+SHOP+US+270301:1000+7'UNH+1+ORDERS:D:96A:UN'BGM+220+PO7+9'DTM+137:20270301:102'NAD+BY+4000001::9'NAD+SU+4000002::9'"
  + "LIN+1++4711:EN'QTY+21:12'LIN+2++4712:EN'QTY+21:2,5'UNS+S'UNT+11+1'UNZ+1+7'"

export default async function documents(kit) {
  const up = await kit.cluster({ demo: false })
  const id = await kit.add(up, 'Documents')
  const env = { ...kit, ...builderDriver(kit), ...dataDriver(kit, up) }
  try {
    await kit.on(id, async () => {
      await env.deployTools()
      for (const scenario of [readLayout, writeLayout, readOrders, subtotals]) await scenario(env)
    })
  } finally {
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await up.stop()
  }
}

async function readLayout({ page, step, look, start, upload, part, fill, group, counts, create, drop, rows }) {
  await step('a proposed layout is corrected on the sample, and a truncated file writes nothing', async () => {
    await start('Bank or ERP file into a table', 'stock')
    await upload('stock.txt', stock)
    await group('Columns of detail').waitFor()
    await look('builder-layout')
    await fill('Implied decimals', '3', group('number3'))
    await group('Columns of detail').getByTitle('Before position 4', { exact: true }).click()
    await page.getByRole('cell', { name: '1001', exact: true }).waitFor()
    await look('builder-layout-marked')
    await part('SQL table')
    await counts(3, 3, 0, 0)
    await look('builder-layout-table')
    await create('stock')
    drop('stock-in', 'cut.txt', stock.slice(0, stock.indexOf('99000003')))
    await page.getByText('the file ends without its line trailer').first().waitFor()
    drop('stock-in', 'whole.txt', stock)
    assert.deepEqual(await rows('stock.db', 'SELECT CAST(number3 AS REAL) FROM stock ORDER BY 1', 3), ['-0.75', '12.5', '100'])
  })
}

async function writeLayout({ page, step, look, start, upload, append, select, fill, group, constant, create, drop, files }) {
  await step('a layout for writing follows from an example, and the preview has its totals', async () => {
    await start('Start from scratch', 'export')
    await upload('stock.csv', 'sku;label;qty\nC3;Screw;-4\nD4;Rivet;15\n')
    await append('target', 'File')
    await select('Format', 'Fixed-width text')
    await fill('Example', stock)
    await group('Columns of detail').waitFor()
    await look('builder-layout-target')
    await fill('Implied decimals', '0', group('number3'))
    await constant('header.text1', 'W2')
    await select('Value of header.date2', 'Time received or due')
    await select('Value of detail[].text1', 'sku')
    await select('Value of detail[].number3', 'qty')
    await page.getByText('99000002000000000011').waitFor()
    await look('builder-layout-written')
    await create('export')
    drop('export-in', 'a.csv', 'sku;label;qty\nE5;Pin;7\n')
    assert.match((await files('export-out', 1))[0], /^00W2 {2}20\d{6}\n10E5 {16}000000007\+\n99000001000000000007\n$/)
  })
}

async function readOrders({ page, step, look, start, upload, part, create, drop, rows }) {
  await step('the values of an EDIFACT order have plain names, and its lines reach a table', async () => {
    await start('EDI orders into tables', 'orders')
    await upload('order.edi', order)
    await page.getByText('Document number').first().waitFor()
    await look('builder-edi')
    await part('SQL table', 1)
    await page.getByRole('cell', { name: '4712', exact: true }).waitFor()
    await look('builder-edi-table')
    await create('orders')
    drop('orders-in', 'a.edi', order.replaceAll(/.{80}/g, '$&\r\n'))
    assert.deepEqual(await rows('orders.db', 'SELECT document_number, buyer_party_id, document_date, item_number, CAST(quantity AS TEXT) FROM orders_lines ORDER BY 4', 2), [
      'PO7|4000001|2027-03-01|4711|12', 'PO7|4000001|2027-03-01|4712|2.5',
    ])
  })
}

async function subtotals({ page, step, look, start, upload, part, select, fill }) {
  await step('a workbook has a sheet for each region, with its subtotal', async () => {
    await start('Workbook with subtotals', 'sales')
    await upload('sales.csv', 'region;sku;sales\nNorth;A;2\nSouth;B;5\nNorth;C;40\n')
    await part('Group')
    await look('builder-workbook-group')
    await select('Group by', 'region')
    await select('Field', 'sales')
    await part('File')
    await fill('Sheet', '{region}')
    await page.getByRole('heading', { name: 'Sheet: South' }).waitFor()
    await page.getByRole('cell', { name: '42', exact: true }).waitFor()
    await look('builder-workbook')
  })
}
