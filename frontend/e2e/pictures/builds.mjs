// The integrations that have a task page of their own. Each picture fails if its page's steps do not complete one.
import { admission, recipe } from './recipes.mjs'
import { temporaryAPI, temporaryCluster } from './temporary.mjs'

const withFolder = (studio) => temporaryCluster(studio, { 'outgoing/orders-folder': { type: 'folder', folder: { root: 'orders' } } })

const withDownload = async (studio) => temporaryCluster(studio, { 'outgoing/supplier': await temporaryAPI(studio, 'text/csv', 'sku,price\nA-100,19.90\nB-200,4.50\n') })

const setting = (page, pointer) => page.locator(`[data-pointer="${pointer}"] input`).first()

async function changeField({ page, fill, group }, path, value) {
  await fill('Field to change, such as MSH-5', path)
  await page.keyboard.press('Enter')
  await fill('Constant', value, group(path))
  await group('Results').getByRole('row', { name: new RegExp(`^${path} .* ${value}$`) }).waitFor()
}

export const builds = {
  'build-changes': recipe('Send only what changed', 'prices', async ({ paste, part, fill, select, counts }) => {
    await paste('SKU,Price,Exported\nLAMP-20W,29.00,2027-03-01 02:00\nDIM-1,62.50,2027-03-01 02:00')
    await part('HTTP API')
    await fill('URL', 'https://shop.example')
    await fill('Path below the URL', '/prices')
    await part('Only changes')
    await select('Fields to compare', 'Price')
    await counts(2, 2, 0, 0)
  }),
  'build-download': recipe('Download a file into a workbook', 'prices', async ({ select, fill, button, counts }) => {
    await select('Connection', 'supplier')
    await fill('Path below the URL', '/export/prices.csv')
    await button('Fetch sample').click()
    await counts(2, 2, 0, 0)
  }, withDownload),
  'build-files': recipe('Start from scratch', 'orders', async ({ select, upload, append, part, counts }) => {
    await select('Connection', 'orders-folder')
    await upload('orders.csv', 'Order,Item,Quantity\n4711,LAMP-20W,2\n4712,DIM-1,5\n')
    await append('target', 'SQL table')
    await counts(2, 2, 0, 0)
    await part('Files')
  }, withFolder),
  'build-hl7': recipe('Start from scratch', 'lab-feed', async (builder) => {
    const { page, select, paste, append, fill } = builder
    await select('Data comes from', 'HL7 or TCP')
    await setting(page, '/tcp/listen').fill(':2575')
    await paste(`${admission}\nNK1|1|Sample^Kim`)
    await append('target', 'HL7 receiver')
    await fill('Host', 'lab.example')
    await changeField(builder, 'MSH-5', 'LAB')
    await fill('Segments to drop', 'NK1')
    await page.keyboard.press('Enter')
    await page.getByText('Dropped segments: NK1').waitFor()
    return 'Empty this field'
  }),
  'build-hl7-routes': recipe('Route HL7 messages', 'adt', async ({ page, paste, part, append, fill }) => {
    await setting(page, '/tcp/listen').fill(':2575')
    await paste(`${admission}\nPV1|1|I|W3^12`)
    for (const [i, name] of ['lab', 'radiology', 'billing'].entries()) {
      await (i < 2 ? part('HL7 receiver', i) : append('target', 'HL7 receiver'))
      await fill('Host', `${name}.example`)
      await page.getByText('More settings', { exact: true }).click()
      await fill('Name of the target', name)
    }
    await part('HL7 receiver')
    return 'Encrypt with TLS'
  }),
  'build-mail-lists': recipe('Mail each person a list', 'open-tasks', async ({ page, paste, part, select, fill }) => {
    await paste('Owner,Task,Due\nada@example.com,Renew the certificate,2027-03-01\nbob@example.com,Order toner,2027-03-04\nada@example.com,Check the backup,2027-03-08')
    await part('Group')
    await select('Group by', 'Owner')
    await part('Mail')
    await select('Connection', 'mail')
    await fill('To', '{Owner}')
    await fill('Subject', 'Your open tasks')
    await fill('Text', 'These tasks are due soon.')
    await page.locator('.builder-data').getByText('These tasks are due soon.').first().waitFor()
  }),
  'build-mirror': recipe('Mirror a file into a table', 'catalog', async ({ paste, part, select, counts }) => {
    await paste('SKU;Name;Price\nA-100;Desk lamp;49,50\nA-200;Cable;3,00\nA-300;Shelf;120,00')
    await part('SQL table')
    await select('Key columns', 'SKU')
    await counts(3, 3, 0, 0)
  }),
  'build-response': recipe('Create an account, then its contact', 'crm', async ({ paste, part, fill, counts }) => {
    await paste('Company,Contact,Email\nAcme,Ada Lovelace,ada@example.com\nBolt,Bob Stone,bob@example.com')
    await part('HTTP API')
    await fill('URL', 'https://crm.example')
    await part('HTTP API', 1)
    await counts(2, 2, 0, 0)
    return 'Fields'
  }),
  'build-sql-source': recipe('Start from scratch', 'new-rows', async ({ page, select, paste, append, part, counts }) => {
    await select('Data comes from', 'New database rows')
    await select('Connection', 'shop')
    await setting(page, '/sql/mode').click()
    await page.getByRole('option', { name: 'Read new rows' }).click()
    await setting(page, '/sql/table').fill('orders')
    await paste('{"id": 1, "customer": "c1", "sku": "lamp"}')
    await append('target', 'SQL table')
    await counts(1, 1, 0, 0)
    await part('New database rows')
  }),
}
