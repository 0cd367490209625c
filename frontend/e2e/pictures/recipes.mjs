// Follows each recipe of docs/tasks/recipes.md, so a picture fails if its steps no longer complete an integration.
import { builderDriver } from '../builderdriver.mjs'
import { belowPipeline } from './crop.mjs'

/** Opens the builder on a card of the gallery, by default in the test cluster. */
export async function openBuilder(studio, card, name, start = studio.clusters.test) {
  const { page, button, dialog } = studio
  const cluster = await start(studio)
  const driver = builderDriver({ ...studio, at: cluster.at })
  await driver.start(card, name)
  const settings = page.locator('.builder-pane').first()
  return {
    ...driver, page, button, dialog, cluster, settings,
    paste: async (text) => {
      await button('Paste text').click()
      await driver.fill('Sample text', text)
      await page.locator('.builder-records').first().waitFor()
    },
    upsert: async (key) => {
      await driver.select('Write mode', 'Insert or update')
      await driver.select('Key columns', key)
    },
    /** Waits until the integration could be created, and returns to the top of the settings. */
    complete: async () => {
      await page.locator('.builder-data[aria-busy=true]').waitFor({ state: 'detached' })
      await button('Create integration').click({ trial: true })
      await page.evaluate(() => document.activeElement.blur())
      await settings.evaluate((pane) => pane.scrollTo(0, 0))
    },
  }
}

/** `steps` can return the label of a setting that must be in view. `start` returns the cluster. */
export const recipe = (card, name, steps, start) => async (studio) => {
  const builder = await openBuilder(studio, card, name, start)
  const label = await steps(builder)
  await builder.complete()
  await studio.page.setViewportSize({ width: 1280, height: 700 })
  if (label) await builder.settings.getByText(label, { exact: true }).first().evaluate((element) => element.scrollIntoView({ block: 'center' }))
  return belowPipeline(studio.page, '.builder-panes')
}

const invoice = `<invoice>
  <number>R-1001</number><customer>Harbor Foods</customer>
  <line><item>LAMP-20W</item><count>2</count></line>
  <line><item>DIM-1</item><count>5</count></line>
</invoice>`

export const admission = 'MSH|^~\\&|HIS|CLINIC|SIGNALBOX|CLINIC|20270301083000||ADT^A01|1001|P|2.5\nPID|1||P-4711||Sample^Alex||19800214'

async function fetchRows({ select, fill, button, page }, connection, query) {
  await select('Connection', connection)
  await fill('SQL query', query)
  await button('Fetch sample').click()
  await page.locator('.builder-records').first().waitFor()
}

export const recipes = {
  'recipe-blank': recipe('Start from scratch', 'sales', async ({ select, paste, append, upsert }) => {
    await select('Data comes from', 'Webhook')
    await paste('{"number": "A-1", "quantity": 2}')
    await append('target', 'SQL table')
    await upsert('number')
    return 'Key columns'
  }),
  'recipe-file-to-table': recipe('Load files into a table', 'prices', async ({ paste, part, upsert }) => {
    await paste('SKU;Name;Price;Valid from\n007;Desk lamp;1.249,50;01.03.2027\n008;Cable, 5 m;3,00;15.03.2027')
    await part('SQL table')
    await upsert('SKU')
  }),
  'recipe-filter': recipe('Load only some rows', 'articles', async ({ paste, part, select, counts, upsert }) => {
    await paste('SKU;Name;Price\n007;Desk lamp;1.249,50\n008;Cable, 5 m;3,00\nTotal;;1.252,50')
    await part('Filter')
    await select('Field', 'SKU')
    await select('Comparison', 'is not')
    await select('Value', 'Total')
    await counts(3, 2, 1, 0)
    await part('SQL table')
    await upsert('SKU')
    await part('Filter')
  }),
  'recipe-workbook-to-table': recipe('Load Excel into a table', 'count', async ({ cluster, upload, part, upsert, counts }) => {
    const rows = [['LAMP-20W', 'A-01', 120], ['DIM-1', 'A-07', 35], ['CABLE-5M', 'C-12', 400]].map(([Item, Location, Quantity]) => ({ Item, Location, Quantity }))
    await upload('count.xlsx', Buffer.from(await cluster.api('services/workbook.write/invoke', rows), 'base64'))
    await counts(3, 3, 0, 0)
    await part('SQL table')
    await upsert('Item')
  }),
  'recipe-lookup': recipe('Add data from a table', 'order-lines', async ({ paste, part, select, counts }) => {
    await paste('Order,Article,Count\n4711,LAMP-20W,2\n4712,DIM-1,5')
    await part('Look up')
    await select('Connection', 'demo.db')
    await select('Table', 'stock')
    await select('Columns to match', 'item')
    await select('Value of item', 'Article')
    await counts(2, 2, 0, 0)
    return 'Columns to match'
  }),
  'recipe-header-and-lines': recipe('Store header and lines', 'invoices', async ({ paste, part, select, upsert }) => {
    await paste(invoice)
    await part('SQL table')
    await upsert('number')
    await part('SQL table', 1)
    await select('One result for each', 'invoice.line[]')
    await select('Key columns', 'number')
    return 'Key columns'
  }),
  'recipe-group': recipe('Group rows into documents', 'order-files', async ({ paste, part, select, button }) => {
    await paste('Order,Item,Amount\n4711,LAMP-20W,29.00\n4712,DIM-1,62.50\n4711,CABLE-5M,9.60')
    await part('Group')
    await select('Group by', 'Order')
    await button('Add sum or count').click()
    await select('Field', 'Amount')
  }),
  'recipe-route': recipe('Route by value', 'shipping', async ({ paste, part, select, fill }) => {
    await paste('Order,Country,Weight\n4711,DE,12\n4712,FR,3\n4713,NO,8')
    for (const [i, country] of ['DE', 'FR'].entries()) {
      await part('HTTP API', i)
      await select('Field', 'Country')
      await select('Value', country)
      await select('Connection', `carrier-${country.toLowerCase()}`)
      await fill('Path below the URL', '/shipments')
    }
    await part('HTTP API')
  }),
  'recipe-move-files': recipe('Move or encrypt files', 'payments', async ({ page, part, select }) => {
    await part('File')
    await select('Connection', 'bank')
    await page.getByLabel('Encrypt or sign with PGP').check()
    await select('Encrypt for', 'bank-key')
    return 'Encrypt or sign with PGP'
  }),
  'recipe-webhook-to-api': recipe('Forward a webhook to an API', 'shop-orders', async ({ paste, part, select, fill }) => {
    await paste('{"id": "4711", "customer": "Harbor Foods", "total": 86.25}')
    await part('HTTP API')
    await fill('URL', 'https://erp.example')
    await fill('Path below the URL', '/orders')
    await fill('Example', '{"orderNo": "", "customer": "", "total": 1.5}')
    await select('Value of orderNo', 'id')
    return 'Fields'
  }),
  'recipe-webhook-to-queue': recipe('Publish a webhook to a queue', 'events', async ({ paste, part, fill }) => {
    await paste('{"order": "4711", "status": "paid"}')
    await part('Queue')
    await fill('Topic name', 'shop.events')
    await fill('Message key (optional)', '{order}')
  }),
  'recipe-query-to-mail': recipe('Mail a report', 'low-stock', async (builder) => {
    await fetchRows(builder, 'demo.db', 'SELECT item, name, quantity FROM stock WHERE quantity < 200')
    await builder.part('Mail')
    await builder.select('Connection', 'mail')
    await builder.fill('To', 'purchasing@example.com')
    await builder.fill('Subject', 'Articles to reorder')
  }),
  'recipe-export-and-mark': recipe('Export new rows and mark them', 'new-orders', async (builder) => {
    const { part, select, constant } = builder
    await fetchRows(builder, 'shop', 'SELECT id, customer FROM orders WHERE exported = 0')
    await part('SQL table')
    await select('Table', 'orders')
    await constant('exported', '1')
    return 'Fields'
  }),
  'recipe-api-to-table': recipe('Copy from an API to a table', 'products', async ({ select, fill, button, counts, part, upsert }) => {
    await select('Connection', 'supplier')
    await fill('Path below the URL', '/products')
    await select('Paging', 'Page number')
    await button('Fetch sample').click()
    await counts(3, 3, 0, 0)
    await part('SQL table')
    await upsert('code')
    await part('Scheduled API request or download')
  }),
  'recipe-readings-to-table': recipe('Store device readings', 'sensors', async ({ page, select, paste, fill, part }) => {
    await select('Connection', 'plant-broker')
    const topics = page.locator('[data-pointer="/mqtt/topics"]')
    await topics.getByRole('button', { name: /^Add/ }).click()
    await topics.locator('input').first().fill('plant/sensors/+')
    await paste('{"temperature": 71.5, "pressure": 2.4}')
    await fill('Topic of the sample', 'plant/sensors/boiler-1')
    await part('SQL table')
    return 'Fields'
  }),
  'recipe-hl7-to-table': recipe('Store HL7 messages', 'admissions', async ({ paste, part, counts }) => {
    await paste(admission)
    await counts(1, 1, 0, 0)
    await part('Filter')
  }),
}
