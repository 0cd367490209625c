// The examples of the manual's repairs, up to their last confirmation.
import { reviewPage } from '../sites.mjs'
import { carrier } from './clusters.mjs'
import { belowPipeline, pageOfHeight } from './crop.mjs'

/** Opens the to-do list of a cluster, and returns the card whose title starts with a text. */
export async function todoCard({ page }, cluster, title) {
  await page.evaluate((id) => { location.hash = `#/todo?cluster=${id}` }, cluster.id)
  const card = page.locator('.todo-card').filter({ has: page.getByRole('heading', { name: title }) })
  await card.scrollIntoViewIfNeeded()
  return card
}

async function openDialog(studio, title, action) {
  const card = await todoCard(studio, await studio.clusters.warehouse(), title)
  await card.getByRole('button', { name: action }).click()
}

export const repairs = {
  async 'correct-record'(studio) {
    await openDialog(studio, 'stock: 1 rejected record', 'Correct…')
    await studio.dialog.getByLabel('Quantity').fill('12')
    return studio.dialog
  },
  async 'correct-file'({ clusters, row, dialog }) {
    await (await clusters.warehouse()).at('/integrations/returns')
    await row(/returns.csv.*Correct/).getByRole('button', { name: 'Correct' }).click()
    await dialog.getByRole('textbox').fill('Item,Price\nDIM-1,0.00\n')
    return dialog
  },
  async 'changed-input'(studio) {
    const warehouse = await studio.clusters.warehouse()
    warehouse.drop('stock', 'tuesday.csv', 'Item,Name,Quantity in stock\nLAMP-20W,LED lamp 20 W,95\n')
    await (await todoCard(studio, warehouse, 'stock: the input has changed')).getByRole('link', { name: 'Adapt the integration' }).click()
    await studio.button('Use “Quantity in stock” instead').waitFor()
    return belowPipeline(studio.page, '.builder-shape')
  },
  async resend(studio) {
    await openDialog(studio, 'shipments.book: 3 failed messages', 'Resend…')
    await studio.dialog.getByText('3 messages will be sent.').waitFor()
    return studio.dialog
  },
  async 'correct-message'(studio) {
    await openDialog(studio, 'bookings.post: 1 failed message', 'Correct…')
    await studio.dialog.getByLabel('Corrected input').fill('{"account": "4400", "amount": 12}')
    return studio.dialog
  },
  async 'settle-outcome'(studio) {
    await openDialog(studio, 'invoices.pay: 1 unknown outcome', 'It happened')
    await studio.button('Record decision').waitFor()
    return studio.dialog
  },
  async 'run-approve'(studio) {
    const card = await todoCard(studio, await studio.clusters.test(), '1 approval')
    await card.getByText('PR-1001:').waitFor()
    return card
  },
  async 'run-parked'(studio) {
    const card = await todoCard(studio, await studio.clusters.warehouse(), '1 parked run')
    await card.getByText('Details').click()
    return card
  },
  async 'run-failed'(studio) {
    await openDialog(studio, '1 failed run', 'Run again')
    await studio.button('Check run').click()
    await studio.button('Start 1 run again').waitFor()
    return studio.dialog
  },
}

export const reverts = {
  async 'revert-promotion'({ page, button, clusters }) {
    const [test, warehouse] = [await clusters.test(), await clusters.warehouse()]
    const review = reviewPage(page)
    await warehouse.put({ 'outgoing/carrier': carrier('carrier', '20s') })
    await test.put({ 'outgoing/carrier': carrier('carrier', '2s') })
    await page.evaluate((to) => { location.hash = to }, `#/compare?a=${test.id}&b=${warehouse.id}`)
    await page.getByRole('row').filter({ has: page.getByText('carrier', { exact: true }) }).getByRole('checkbox').check()
    await button('Promote 1 definition to Warehouse').click()
    await page.getByLabel('Use the version of Test').check()
    await review.planned()
    await page.getByLabel('Observation time in seconds').fill('0')
    await page.getByLabel('Continue if not verified').check()
    await button('Promote to 1 cluster').click()
    await review.summary('done')
    await page.reload() // removes the notice
    await button('Revert…').click()
    await review.planned()
    return pageOfHeight(page, 400)
  },
  async 'revert-revision'({ page, clusters }) {
    const warehouse = await clusters.warehouse()
    const spec = { method: 'POST', path: '/orders', service: 'orders.confirm' }
    await warehouse.put({ 'channel/orders': spec }, 'Accept orders')
    await warehouse.put({ 'channel/orders': { ...spec, path: '/order' } }, 'Shorten the paths')
    await warehouse.put({ 'cache/prices': {} }, 'Cache the prices')
    await warehouse.at('/history')
    await page.getByText('Shorten the paths').click()
    await page.getByRole('link', { name: /^Revert revision/ }).click()
    await reviewPage(page).planned()
    return pageOfHeight(page, 480)
  },
}
