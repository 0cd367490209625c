// Takes the README's picture of the integration builder, which needs no traffic.
//
//   node e2e/builderpicture.mjs NODE CONSOLE FOLDER
import { join } from 'node:path'
import { builderDriver } from './builderdriver.mjs'
import { rig as makeRig } from './rig.mjs'

const sample = `number,customer,total,ordered
PO-1001,Harbour Foods,1249.50,2027-03-01
PO-1002,Northwind,86.25,2027-03-01
PO-1003,Alpine Tools,430.75,2027-03-02
`

const [node, consoleProgram, folder] = process.argv.slice(2)
const rig = await makeRig({ node, console: consoleProgram, ui: join(import.meta.dirname, '../dist') })
try {
  const [up, desktop] = await Promise.all([rig.cluster(), rig.desktop()])
  const page = await rig.browser.newPage({ viewport: { width: 1440, height: 900 }, locale: 'en-US', timezoneId: 'UTC' })
  await page.goto(desktop.link)
  const post = (path, data) => page.evaluate(async ([to, body]) => {
    const response = await fetch(to, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body })
    if (!response.ok) throw new Error(`${to}: ${response.status} ${await response.text()}`)
    return response.json().catch(() => undefined)
  }, ['/api/' + path, JSON.stringify(data)])
  const { cluster, code } = await post('clusters/parse', { link: up.link })
  const { id } = await post('clusters', { ...cluster, name: 'Warehouse', environment: 'test', colour: '#9c36b5' })
  await post(`clusters/${id}/claim`, { code, name: 'ada', password: 'correct horse battery' })
  const builder = builderDriver({
    page,
    at: (to) => page.evaluate((hash) => { location.hash = hash }, `#/c/${id}${to}`),
    button: (name) => page.getByRole('button', { name, exact: true }),
    heading: (name) => page.getByRole('heading', { name }).waitFor(),
  })
  await builder.start('Start from scratch', 'sales')
  await builder.select('Data comes from', 'Webhook')
  await builder.upload('orders.csv', sample)
  await page.getByRole('cell', { name: 'Northwind' }).first().waitFor()
  await builder.append('target', 'SQL table')
  await builder.select('Write mode', 'Insert or update')
  await page.getByText('This setting is required.').waitFor()
  await builder.select('Key columns', 'number')
  await builder.counts(3, 3, 0, 0)
  await page.screenshot({ path: join(folder, 'builder.png'), animations: 'disabled' })
} finally {
  await rig.stop()
}
