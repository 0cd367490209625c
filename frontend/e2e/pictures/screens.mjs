// Whole screens, for the README and the overview of the app.
import { setTimeout } from 'node:timers/promises'
import { carrier } from './clusters.mjs'
import { pageOfHeight } from './crop.mjs'
import { openBuilder } from './recipes.mjs'
import { todoCard } from './repairs.mjs'

const sample = `Number;Customer;Country;Total;Ordered;Status
PO-1001;Harbor Foods;DE;1.249,50;01.03.2027;confirmed
PO-1002;Alpine Tools;AT;86,25;01.03.2027;confirmed
PO-1003;Lakeside Garden;CH;430,75;02.03.2027;draft
PO-1004;Nordic Light;SE;2.980,00;02.03.2027;confirmed
PO-1005;Riverside Print;DE;312,40;03.03.2027;confirmed
PO-1006;Summit Cycles;FR;on request;15.03.2027;confirmed
PO-1007;Harbor Foods;DE;764,10;16.03.2027;confirmed
PO-1008;Meadow Dairy;NL;158,90;16.03.2027;confirmed
`

/** The charts have one point per minute. */
const chartMs = 4 * 60_000

/** Opens a screen of the cluster with traffic. */
async function open({ clusters }, path) {
  const orders = await clusters.orders()
  await orders.at(path)
  return orders
}

/** Opens a screen while the demo's partner is down. An outage lasts a minute, so consecutive pictures share it. */
async function outage(studio, path) {
  const { api, at } = await studio.clusters.orders()
  const isDown = async () => JSON.stringify(await api('status')).includes('connection_down')
  if (!await isDown()) await api('jobs/demo.traffic/run', { payload: { seconds: 3600 } })
  await studio.until(isDown, 'the partner is down')
  await at(path)
}

/** Starts all clusters, and returns the first, so that the sidebar shows it. */
async function allClusters(studio) {
  await studio.clusters.test()
  await studio.clusters.warehouse()
  const orders = await open(studio, '')
  await studio.heading('Orders')
  return orders
}

export async function demo({ page, clusters }) {
  await (await clusters.test()).at('')
  await page.getByRole('link', { name: 'Send an order' }).waitFor()
  await page.getByRole('link', { name: /^Decide: / }).waitFor()
  await page.setViewportSize({ width: 1200, height: 768 })
}

export const screens = {
  async builder(studio) {
    const builder = await openBuilder(studio, 'Load only some rows', 'partner-orders')
    const { select, part, upsert, counts, complete } = builder
    await builder.upload('orders.csv', sample)
    await part('Filter')
    await select('Field', 'Status')
    await select('Value', 'confirmed')
    await builder.append('target', 'Queue')
    await part('SQL table')
    await upsert('Number')
    await counts(8, 6, 1, 1)
    await complete()
  },
  async todo(studio) {
    await allClusters(studio)
    await studio.page.getByRole('navigation').getByRole('link', { name: /^To do/ }).click()
    await studio.page.getByText('PR-1001:').first().waitFor()
  },
  async fix(studio) {
    const card = await todoCard(studio, await studio.clusters.orders(), 'demo.returns.create')
    await card.getByRole('link', { name: 'Fix' }).click()
    await studio.page.locator('.cm-marker-error').waitFor()
    await studio.page.getByText('No type errors').waitFor()
  },
  async list(studio) {
    await open(studio, '/d/channel')
    for (const name of [/demo.rates.convert/, /demo.rates.store/]) await studio.row(name).getByRole('checkbox').check()
  },
  async nodes(studio) {
    await open(studio, '/nodes')
    await studio.page.getByText('The cluster is fully connected').waitFor()
    await studio.page.locator('.way-label', { hasText: 'ms' }).nth(2).waitFor()
  },
  async conflict(studio) {
    const { page, button, field } = studio
    const { put } = await open(studio, '/d/outgoing/carrier?tab=form')
    await field('/timeout').fill('7s')
    await put({ 'outgoing/carrier': carrier('api.carrier', '5s') }, 'The carrier has a new address')
    await button('Show differences').click()
    await page.getByText('Their changes').waitFor()
  },
  async yaml(studio) {
    const { page } = studio
    await open(studio, '/d/channel/demo.orders.create?tab=yaml')
    await page.locator('.cm-line').last().click()
    await page.keyboard.press('Control+End')
    await page.keyboard.type('\n  ')
    await page.keyboard.press('Control+Space')
    await page.locator('.cm-tooltip-autocomplete').waitFor()
  },
  async editor(studio) {
    await open(studio, '/package/orders')
    await studio.page.getByText('src/services.ts', { exact: true }).click()
    await studio.page.getByText('No type errors').waitFor()
  },
  async history(studio) {
    const { api, at, put } = await studio.clusters.orders()
    await put({ 'outgoing/customs': carrier('api.customs', '10s') }, 'Use the new customs API')
    await put({ 'outgoing/tariffs': carrier('tariffs', '5s'), 'outgoing/carrier': carrier('api.carrier', '8s') }, 'Add the tariff service')
    const [{ revision }] = (await api('history?limit=1')).items
    await at(`/history/compare?from=${revision - 2}&to=${revision}`)
    await studio.page.getByText('tariffs').first().waitFor()
  },
  async compare({ page, clusters }) {
    const [test, orders] = [await clusters.test(), await clusters.orders()]
    await page.evaluate((to) => { location.hash = to }, `#/compare?a=${test.id}&b=${orders.id}`)
    await page.getByText('carrier').first().waitFor()
  },
  async palette(studio) {
    const { page } = studio
    await open(studio, '/services')
    await page.keyboard.press('Control+K')
    await studio.dialog.locator('input').fill('carr')
    await page.getByRole('option', { name: /carrier/ }).first().waitFor()
  },
  async home(studio) {
    await allClusters(studio)
    await studio.home()
    await studio.row(/Warehouse/).getByText(/\d+ open/).waitFor()
    await studio.page.setViewportSize({ width: 1440, height: 768 })
  },
  async balancer(studio) {
    const { api, up } = await open(studio, '/balancer')
    const rotate = (rotation) => api(`nodes/${up.nodes[2].name}/rotation`, { rotation }, 'PUT')
    await rotate('draining')
    studio.afterPicture.push(() => rotate('online'))
    await studio.page.locator('[data-state="draining"]').waitFor()
    return pageOfHeight(studio.page, 630)
  },
}

export const incident = {
  async overview(studio) {
    const { started } = await studio.clusters.orders()
    await setTimeout(Math.max(0, started + chartMs - performance.now()))
    await outage(studio, '?last=15m')
    await studio.button('Hide checklist').click()
    await studio.page.locator('main canvas').first().waitFor()
    await studio.page.setViewportSize({ width: 1440, height: 1020 })
  },
  async flow(studio) {
    await outage(studio, '/flow')
    await studio.page.locator('.react-flow__node').first().waitFor()
  },
  async alerts(studio) {
    await outage(studio, '/alerts')
    await studio.page.locator('.alert-row', { hasText: 'demo.partner' }).first().waitFor({ timeout: 60_000 })
  },
}
