// The bundled manual, a node's settings and the support bundle, in the desktop app and in the web console.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { password, patience, watch } from './kit.mjs'

const openManual = (page) => page.getByRole('link', { name: 'Manual', exact: true }).click()

/** Waits until a heading of the manual is inside the viewport. */
const inView = (kit, page, name) => kit.until(async () => {
  const { y } = await page.getByRole('article').getByRole('heading', { name, exact: true }).boundingBox()
  return y > 0 && y < page.viewportSize().height
}, `${name} is in view`)

/** Downloads the bundle without logs from the open node page. A ZIP file stores file names uncompressed. */
async function downloadBundle(page, beforeDownload) {
  await page.getByRole('button', { name: 'More actions' }).click()
  await page.getByRole('menuitem', { name: 'Support bundle' }).click()
  await page.getByRole('checkbox', { name: 'logs.jsonl' }).uncheck()
  await beforeDownload?.()
  const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download' }).click()])
  assert.match(download.suggestedFilename(), /^signalbox-support-\d{8}-\d{6}\.zip$/)
  const zip = readFileSync(await download.path(), 'latin1')
  assert.deepEqual([zip.slice(0, 2), zip.includes('/system.json'), zip.includes('/logs.jsonl')], ['PK', true, false])
}

export default async function manual(kit) {
  const { page, step, look, at, heading } = kit
  const nodes = (await kit.api('nodes')).body.items
  const nodePage = `/nodes/node/${nodes.find((one) => !one.local).name}`
  await step('the first screen links to its section, and the manual links to its other pages', async () => {
    await openManual(page)
    await inView(kit, page, 'Find your way')
    await kit.until(() => page.getByRole('img', { name: 'The list of all clusters' }).evaluate((image) => image.naturalWidth > 0), 'the image is loaded')
    await page.getByRole('link', { name: 'Contents' }).click()
    await page.locator('article a[href$="/tasks/backup"]').first().click()
    await heading('Back up a cluster')
  })
  await step('a question finds its section, and Back returns to the results', async () => {
    await page.getByRole('textbox', { name: 'Search the manual' }).fill('how do I restore a backup')
    const result = page.locator('.manual-results').getByRole('link', { name: /restore/i }).first()
    const title = (await result.textContent()).split(' › ').at(-1)
    await look('manual-search')
    await result.click()
    await inView(kit, page, title)
    await page.goBack()
    await result.waitFor()
  })
  await step('a screen of a cluster links to its section', async () => {
    await at('/audit')
    await heading('Audit log')
    await openManual(page)
    await inView(kit, page, 'Audit log')
    await look('manual')
    await page.goBack()
    await heading('Audit log')
  })
  await step('a node page shows its settings and downloads a support bundle', async () => {
    await at(nodePage)
    const settings = page.getByRole('region', { name: 'Node settings' })
    await settings.getByRole('row', { name: new RegExp(`^name ${nodePage.split('/').at(-1)} node\\.toml`) }).waitFor()
    await settings.getByRole('checkbox', { name: 'Show defaults' }).check()
    await settings.getByRole('row', { name: 'max_header 64KiB default' }).waitFor()
    await look('node-settings')
    await downloadBundle(page, () => look('support-bundle'))
  })
  await step('the web console has the manual before sign-in, and the bundle after it', () => webConsole(kit, nodePage))
}

async function webConsole(kit, nodePage) {
  const context = await kit.browser.newContext({ ignoreHTTPSErrors: true, locale: 'en-US' })
  try {
    context.setDefaultTimeout(patience)
    const page = await context.newPage()
    watch(page, kit.broken)
    await page.goto(new URL(kit.up.browser).origin)
    await page.getByRole('heading', { name: /^Sign in to / }).waitFor()
    await openManual(page)
    await inView(kit, page, 'Manage accounts and tokens')
    await page.goBack()
    await page.getByRole('heading', { name: /^Sign in to / }).waitFor()
    await page.locator('main').getByRole('textbox').first().fill('admin')
    await page.locator('input[type=password]').fill(password)
    await page.getByRole('button', { name: 'Sign in', exact: true }).click()
    await page.locator('.bar-account').waitFor()
    await page.evaluate((path) => { location.hash = location.hash.split('/').slice(0, 3).join('/') + path }, nodePage)
    await downloadBundle(page)
  } finally {
    await context.close()
  }
}
