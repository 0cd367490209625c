// The overview, its charts, the statistics and home, on a cluster with 500 services and known traffic.
import assert from 'node:assert/strict'

const services = 500
const code = `import { service } from '@signalbox/sdk'
export const reserve = service({ name: 'e2e.reserve', handle() { throw new Error('out of stock') } })
export const all = service({ name: 'e2e.all', timeout: '5m', handle(ctx) { for (let i = 2; i < ${services}; i++) ctx.invoke('e2e.s' + i, {}) } })
` + Array.from({ length: services - 2 }, (_, i) => `export const s${i} = service({ name: 'e2e.s${i + 2}', handle: () => ({}) })`).join('\n')

export default async function charts(kit) {
  const cluster = await kit.cluster({ nodes: 1, demo: false })
  const id = await kit.add(cluster, 'Warehouse')
  try {
    await kit.on(id, async () => {
      await kit.ignoreDisk()
      await overview(kit, cluster)
      await pointer(kit)
      await keyboard(kit)
      await statistics(kit)
      await home(kit)
    })
  } finally {
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await cluster.stop()
  }
}

const chart = (page, name) => page.getByRole('figure', { name, exact: true })
const plot = (page, name) => page.getByRole('application', { name, exact: true })
const query = (page) => Object.fromEntries(new URLSearchParams(page.url().split('?')[1]))
const minutes = ({ from, to }) => (Date.parse(to) - Date.parse(from)) / 60_000

async function overview(kit, cluster) {
  const { page, step, look, at, api } = kit
  await step('the overview of an empty cluster is calm and suggests a first step', async () => {
    await at('')
    await page.getByRole('heading', { name: 'Nothing needs attention' }).waitFor()
    await page.locator('.demo-first').waitFor()
    await chart(page, 'Latency').getByText('No requests').waitFor()
    assert.equal(await page.getByText(/^sha256:/).isVisible(), false, 'the fingerprint is folded away')
    await look('overview-empty')
  })
  await step('a warning of the status is a notice, and does not count as a problem', async () => {
    assert.equal((await api('definitions/job', { method: 'POST', body: { name: 'e2e.never', spec: { service: 'signalbox.echo', at: '2999-01-01 00:00' } } })).status, 201)
    assert.equal((await api('schedule/pause', { method: 'POST', body: {} })).status, 200)
    await page.locator('.overview-notice').getByText('All jobs are paused.').waitFor()
    assert.ok(await page.getByRole('heading', { name: 'Nothing needs attention' }).isVisible())
    await look('overview-notice')
    assert.equal((await api('schedule/resume', { method: 'POST' })).status, 200)
    await page.locator('.overview-notice').waitFor({ state: 'detached' })
  })
  await step('new traffic and failures appear without a reload, also those not from HTTP', async () => {
    assert.equal((await api('deploy', { method: 'POST', body: { packages: [{ name: 'e2e-warehouse', files: { 'main.ts': { text: code } } }] } })).status, 200)
    assert.equal((await api('definitions/channel', { method: 'POST', body: { name: 'e2e.reserve', spec: { path: '/reserve', method: 'POST', service: 'e2e.reserve' } } })).status, 201)
    assert.equal((await api('services/e2e.all/invoke', { method: 'POST', body: {} })).status, 200)
    for (let i = 0; i < 8; i++) await kit.until(async () => (await fetch(new URL('/reserve', cluster.traffic), { method: 'POST' })).status === 500, 'a failed request')
    await chart(page, 'Requests').getByText(`${services - 1 + 8} total`).waitFor()
    await chart(page, 'Failures').getByText('8 (1.58%)').waitFor()
    await page.getByRole('heading', { name: 'Needs attention', exact: true }).waitFor()
    await page.getByRole('link', { name: /: e2e.reserve: 8 failed messages$/ }).waitFor()
    await page.locator('main .findings [data-condition="unresolved"]').waitFor({ state: 'detached' })
    await look('overview-failing')
  })
  await step('the overview loads quickly with 500 services, and the worst leads to its failures', async () => {
    await page.reload({ waitUntil: 'commit' })
    const usable = await page.evaluate(async () => {
      const drawn = () => ['.findings', '.chart canvas', '.overview-worst'].every((part) => document.querySelector(part))
      while (!drawn() && performance.now() < 60_000) await new Promise(requestAnimationFrame)
      return performance.now() // since the reload started
    })
    const failures = page.locator('.overview-worst tbody tr').first().getByRole('link', { name: '8 failures' })
    assert.ok(usable < 60_000, 'findings, charts and worst services are shown')
    kit.within(`overview with ${services} services`, usable, 1000)
    await failures.click()
    await page.getByText('out of stock').first().waitFor()
    assert.deepEqual(query(page), { service: 'e2e.reserve', outcome: 'failed', last: '1h' })
  })
}

async function pointer({ page, step, look, at, button, heading, until }) {
  const moveTo = async (share) => {
    const { x, y, width, height } = await plot(page, 'Requests').boundingBox()
    await page.mouse.move(x + share * width, y + height / 2)
  }
  await step('a tooltip describes one minute, and all charts share the cursor', async () => {
    await at('')
    await plot(page, 'Requests').hover()
    const [, from, to] = /:(\d\d) – .*?:(\d\d)/.exec(await chart(page, 'Requests').locator('.chart-tooltip').textContent())
    assert.equal((to - from + 60) % 60, 1, 'an hour has one-minute steps')
    assert.equal(await page.locator('.chart-cursor').count(), 3)
    await chart(page, 'Latency').getByRole('button', { name: 'Median no data' }).waitFor()
    const legend = chart(page, 'Requests').getByRole('button', { name: /^Requests/ })
    await legend.click()
    await moveTo(0.995)
    await page.locator('.chart-tooltip').waitFor()
    assert.equal(await page.locator('.chart-value').count(), 0, 'the legend hides a series')
    await legend.click()
    await moveTo(0.995)
    await page.locator('.chart-tooltip').getByText('(in progress)').waitFor()
    await look('chart-tooltip')
  })
  await step('dragging zooms; Zoom out and Back undo it', async () => {
    await plot(page, 'Requests').hover()
    await moveTo(0.25)
    await page.mouse.down()
    await moveTo(0.5)
    await page.mouse.up()
    const zoomed = await until(() => query(page).from && query(page))
    assert.ok(minutes(zoomed) >= 15 && minutes(zoomed) <= 18, `a quarter of an hour, got ${JSON.stringify(zoomed)}`)
    await chart(page, 'Requests').getByText('No requests').waitFor()
    await button('Zoom out').click()
    await until(() => minutes(query(page)) >= 2 * minutes(zoomed), 'twice the range')
    await page.goBack()
    assert.deepEqual(query(page), zoomed)
    await page.goBack()
    await chart(page, 'Requests').getByText(/\d total/).waitFor()
  })
  await step('a marker names the deployment and opens its changes', async () => {
    await chart(page, 'Failures').getByRole('link', { name: /admin deployed e2e\.\S+ \S+ \S+ and 497 more/ }).click({ position: { x: 8, y: 8 } })
    await heading('Compare revisions')
    await page.getByText('e2e.all').first().waitFor()
  })
}

async function keyboard({ page, step, at, heading, until }) {
  const readout = chart(page, 'Failures').locator('[aria-live]')
  const press = async (...keys) => { for (const key of keys) await page.keyboard.press(key) }
  await step('the keyboard selects a period, zooms to it and zooms out', async () => {
    await at('')
    await plot(page, 'Failures').focus()
    await readout.getByText('(in progress)').waitFor()
    await press('Home', 'ArrowRight', 'ArrowRight', 'ArrowRight', 'Shift+ArrowRight', 'Shift+ArrowRight', 'Shift+ArrowRight')
    await readout.getByText('Selected:').waitFor()
    await press('+')
    await until(() => minutes(query(page)) === 4, 'four minutes')
    await chart(page, 'Failures').getByText('No failures').waitFor()
    await press('-')
    await until(() => minutes(query(page)) === 8, 'eight minutes')
  })
  await step('the arrow keys find the failures, and Enter opens their messages', async () => {
    await at('')
    await chart(page, 'Failures').getByText('8 (1.58%)').waitFor()
    await plot(page, 'Failures').press('End')
    await until(async () => /Failed [1-8]/.test(await readout.textContent()) || press('ArrowLeft'), 'an interval with failures')
    await press('Enter')
    await page.getByText('out of stock').first().waitFor()
    assert.deepEqual([query(page).outcome, minutes(query(page))], ['failed', 1])
  })
  await step('the readout names a deployment, and Shift+Enter opens it', async () => {
    await at('')
    await plot(page, 'Failures').focus()
    await page.locator('.chart-marker').first().waitFor()
    await until(async () => /admin deployed/.test(await readout.textContent()) || press('ArrowLeft'), 'an interval with a deployment')
    await press('Shift+Enter')
    await heading('Compare revisions')
  })
}

async function statistics({ page, step, look, at, heading }) {
  await step('the statistics count what failed, and lead to it', async () => {
    await at('/statistics')
    await heading('Statistics')
    await page.locator('.figure', { hasText: 'Median latency' }).getByText('No earlier data').waitFor()
    await look('statistics')
    await page.getByRole('region', { name: 'Most failures' }).getByRole('link', { name: 'e2e.reserve' }).click()
    await chart(page, 'Failures').getByText('8 (100%)').waitFor()
    await page.locator('.tr.body', { hasText: 'e2e.reserve' }).locator('.bad-text').click()
    await heading('Messages')
    await page.getByText('out of stock').first().waitFor()
  })
}

async function home(kit) {
  const { page, step, look, row } = kit
  await step('home shows the findings, trends and worst service of a cluster', async () => {
    await kit.home()
    await page.reload()
    const warehouse = row(/Warehouse/)
    await warehouse.locator('.findings a').first().waitFor()
    await warehouse.getByRole('link', { name: '507 Requests in the last hour' }).waitFor()
    assert.equal(await page.locator('.scroll').evaluate((list) => list.scrollWidth - list.clientWidth), 0, 'the list fits a narrow window')
    await look('home-failing')
    await page.setViewportSize({ width: 1440, height: 768 })
    await kit.until(async () => await warehouse.getByRole('img', { name: /in the last hour/ }).count() === 3, 'a wide window shows all trends')
    await warehouse.getByRole('link', { name: 'e2e.reserve 8 of 8 failed' }).click()
    await page.getByText('out of stock').first().waitFor()
  })
  await step('with 50 clusters, home queries only those near the viewport', async () => {
    const real = (await kit.app(`clusters/${kit.id}`)).body
    const figures = (await kit.api('figures?points=200&limit=1&by=failed')).body
    const queried = new Set()
    await page.route('**/api/clusters', (route) => route.fulfill({ json: { items: Array.from({ length: 50 }, (_, i) => ({ ...real, id: `copy${i}`, name: `Copy ${i}` })) } }))
    await page.route(/clusters\/copy\d+\/v1\/figures/, (route) => {
      queried.add(/copy\d+/.exec(route.request().url())[0])
      return route.fulfill({ json: figures })
    })
    await kit.home()
    await page.reload()
    await kit.until(async () => queried.size > 0 && await page.locator('.home-worst').count() === await page.locator('.tr.body').count(), 'all rendered rows are filled')
    assert.ok(queried.size <= 25, `${queried.size} clusters were queried`)
    await page.locator('.scroll').evaluate((list) => { list.scrollTop = list.scrollHeight })
    await row(/Copy 49/).locator('.home-worst').waitFor()
    await page.unrouteAll({ behavior: 'wait' })
    await page.setViewportSize({ width: 1024, height: 768 })
  })
}
