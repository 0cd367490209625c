// Every screen on a cluster that has nothing, and on one with thousands of definitions and 200
// services; and how long what a person waits for takes.
import assert from 'node:assert/strict'
import { eachSection } from './navigation.mjs'

export default async function full(kit) {
  const { page, step, look, at, api, home, heading } = kit
  // 1,100 exceed a page of the API (1,000), and the third that is enabled exceeds the 200 findings of a status.
  const [connections, credentials] = kit.short && process.env.SIGNALBOX_TEST_TIER !== 'bench' ? [1100, 10] : [4700, 100]
  const total = connections.toLocaleString('en-US').slice(0, -1) + '\\d' // with those of the demo

  /** Opens every section and tab of the navigation, and the screens without an entry. Each must have a heading and no error. */
  async function everyPlace(name) {
    await at('')
    const places = new Set()
    await eachSection(page, async (links) => {
      for (const link of await links.all()) places.add(await link.getAttribute('href'))
    })
    assert.ok(places.size >= 30, `${places.size} places`)
    for (const path of ['d/service', 'd/job', 'd/balancer', 'guide', 'sign-in', 'settings']) places.add(`#/c/${kit.id}/${path}`)
    for (const to of places) {
      await page.evaluate((hash) => { location.hash = hash }, to)
      await page.waitForFunction((hash) => location.hash === hash, to)
      await page.locator('main h1').first().waitFor()
      await page.waitForFunction(() => !document.querySelector('main .blank[role="status"]'))
      const faults = await page.locator('main .box.bad').allInnerTexts()
      assert.deepEqual(faults, [], `${to} has no fault`)
      await look(`${name}-${to.split('?')[0].split('/').slice(3).join('-') || 'overview'}`)
    }
  }

  await step('every screen on an empty cluster', async () => {
    const bare = await kit.cluster({ nodes: 1, demo: false })
    await home()
    const id = await kit.add(bare, 'Bare')
    await kit.on(id, () => everyPlace('empty'))
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await bare.stop()
  })
  await step(`${connections} connections and 200 services are made in seconds`, async () => {
    const began = performance.now()
    const outgoing = Array.from({ length: connections }, (_, i) => ({ kind: 'outgoing', name: `many.${i}`, spec: { url: `http://127.0.0.1:9/${i}`, enabled: i % 3 === 0, timeout: `${1 + (i % 60)}s`, description: `Partner ${i}` } }))
    const security = Array.from({ length: credentials }, (_, i) => ({ kind: 'security', name: `many.key${i}`, spec: { type: 'basic', username: `u${i}`, password: `secret number ${i}` } }))
    const files = { 'many.ts': { text: "import { service } from '@signalbox/sdk'\n" + Array.from({ length: 200 }, (_, i) => `export const s${i} = service({ name: 'many.s${i}', doc: 'Number ${i}', handle() { return { n: ${i} } } })`).join('\n') } }
    const deployed = await api('deploy', { method: 'POST', body: { packages: [{ name: 'many', files }] } })
    assert.equal(deployed.status, 200, JSON.stringify(deployed.body).slice(0, 400))
    assert.equal(deployed.body.services.length, 200)
    const channels = Array.from({ length: 200 }, (_, i) => ({ kind: 'channel', name: `many.c${i}`, spec: { path: `/many/${i}`, service: `many.s${i}`, security: [`many.key${i % credentials}`] } }))
    const made = await api('apply', { method: 'POST', body: { documents: [{ name: 'many.json', text: JSON.stringify([...security, ...outgoing, ...channels]) }] } })
    assert.equal(made.status, 200, JSON.stringify(made.body).slice(0, 300))
    kit.say(`     made in ${((performance.now() - began) / 1000).toFixed(1)} s\n`)
  })
  await step('every screen on a full cluster', () => everyPlace('full'))
  await step('a list of thousands is found at once and scrolls smoothly', async () => {
    await at('/d/outgoing')
    await page.getByText(new RegExp(`${total} total`)).waitFor()
    const rows = await page.locator('.tr.body').count()
    assert.ok(rows < 80, `${rows} rows are in the page`)
    const frames = await page.locator('.scroll').evaluate(async (box) => {
      const times = []
      let before = performance.now()
      for (let i = 0; i < 120; i++) {
        box.scrollTop += 160
        await new Promise(requestAnimationFrame)
        times.push(performance.now() - before)
        before = performance.now()
      }
      return times.sort((a, b) => a - b)
    })
    kit.within('median frame', frames[60], 100)
    const began = performance.now()
    await page.getByPlaceholder('Search').fill(`many.${connections - 1}`)
    await page.getByText(new RegExp(`1 of ${total}`)).waitFor()
    kit.say(`     found after ${(performance.now() - began).toFixed(0)} ms\n`)
    await page.getByPlaceholder('Search').fill('')
    await page.getByLabel('Select all').click()
    await page.getByText(new RegExp(`${total} selected`)).waitFor()
    await page.getByLabel('Select all').click()
  })
  await step('with more findings than the status lists, no object is called healthy', async () => {
    await kit.until(async () => (await api('status')).body.health.omitted > 0, 'omitted findings')
    await at('/d/channel')
    await kit.row(/many\.c0 Unknown/).waitFor()
  })
  await step('the palette finds one of thousands', async () => {
    await page.keyboard.press('Control+k')
    await page.keyboard.type('many.c199')
    await page.getByRole('option', { name: /many\.c199.*Channel/ }).waitFor()
    await page.keyboard.press('Enter')
    await heading('many.c199')
  })
  await step('the first paint is soon', async () => {
    await page.reload()
    await heading('many.c199')
    const paint = await kit.until(() => page.evaluate(() => performance.getEntriesByName('first-contentful-paint')[0]?.startTime), 'the first paint')
    kit.within('first paint', paint, 2000)
  })
  const pending = new Set()
  const sent = (request) => { if (!request.url().includes('/events')) pending.add(request) }
  const ended = (request) => pending.delete(request)
  page.on('request', sent).on('requestfinished', ended).on('requestfailed', ended)
  await step('4K, twice as large, and a small window show the same', async () => {
    await at('/d/outgoing')
    await page.getByText(/\d total/).waitFor()
    for (const [width, height, name] of [[3840, 2160, '4k'], [720, 450, 'zoom-200'], [512, 384, 'small-200']]) {
      await page.setViewportSize({ width, height })
      const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)
      assert.ok(wide <= 0, `${name}: nothing is beyond the edge`)
      await page.getByRole('button', { name: 'Menu', exact: true }).waitFor()
      await page.getByPlaceholder('Search').waitFor()
      if (kit.shots) await page.screenshot({ path: `${kit.shots}/${name}.png` })
    }
    await page.setViewportSize({ width: 1024, height: 768 })
  })
  await step('nothing is drawn while the page is hidden, nothing moves when motion is unwanted', async () => {
    await page.emulateMedia({ reducedMotion: 'reduce' })
    const moving = await page.evaluate(() => document.getAnimations().filter((one) => one.playState === 'running').length)
    assert.equal(moving, 0)
    await at('/d/channel')
    await page.getByText(/2\d\d total/).waitFor()
    await page.evaluate(() => {
      Object.defineProperty(document, 'hidden', { value: true, configurable: true })
      Object.defineProperty(document, 'visibilityState', { value: 'hidden', configurable: true })
      document.dispatchEvent(new Event('visibilitychange'))
    })
    // Responses to requests sent while the page was visible are still rendered.
    await kit.until(() => pending.size === 0, 'the pending responses')
    page.off('request', sent).off('requestfinished', ended).off('requestfailed', ended)
    const changes = await page.evaluate(async () => {
      await new Promise((done) => setTimeout(done, 1500))
      const seen = []
      const watch = new MutationObserver((list) => { for (const one of list) seen.push(`${one.type} ${one.target.parentElement?.outerHTML.slice(0, 120)}`) })
      watch.observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true })
      await new Promise((done) => setTimeout(done, 6000))
      watch.disconnect()
      delete document.hidden
      delete document.visibilityState
      document.dispatchEvent(new Event('visibilitychange'))
      return seen
    })
    assert.deepEqual(changes, [], 'changes of the page while hidden')
    await page.emulateMedia({ reducedMotion: kit.media.reducedMotion ?? 'no-preference' })
  })
}
