// What every area of the end-to-end run works with.
//
//   step(what, act)   a promise to a user; the first one that does not hold ends the run
//   look(name)        holds the screen to WCAG A and AA in light and dark; takes its pictures when a folder is given.
//                     The short form uses one theme, and audits only what is new (auditNew in audit.mjs)
//   at(path)          goes to a screen of the cluster: at('/services')
//   api(path, init)   calls the cluster's admin API as the page does: {status, body}
//   app(path, init)   calls the desktop's own API below /api
//   heading(text), button(text), field(pointer), row(text)
//   more(text)        opens the menu of the page header and returns that entry; choose(text) also clicks it
//   submit(text)      clicks a dialog's button once its rehearsal has finished, whose result moves the button
//   until(holds, what) polls until holds returns a truthy value, and returns it
//   within(what, ms, target, limit = target)
//                     a speed target; only `make bench` enforces its limit
//   say(text)         adds to the output of the area
//   area              the name of what runs
//   id                the cluster that at and api mean: three nodes (or one, see run.mjs) with the demo, claimed by admin
//   up                that cluster: {link, control, traffic, dir, nodes:[{name, pid, dir, …}], stop()}
//   cluster({nodes, demo, odb, program}), add(up, name)
//                     one more cluster of real nodes for what would hurt the shared one; add saves
//                     and claims it and answers with its id; on(id, act) has at and api mean it
//   ignoreDisk()      disables the disk rule, for a cluster that must be healthy however full the host's disk is
//   media             the theme and motion preference, for an area that opens its own browser context
//   page, context, browser, rig, shots
import assert from 'node:assert/strict'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { audit, auditNew } from './audit.mjs'
import { rig as makeRig } from './rig.mjs'

export const password = 'correct horse battery'
/** How long a condition is awaited, in milliseconds. It allows for a heavily loaded machine. */
export const patience = 60_000
const sizes = [[1024, 768], [1440, 900]]

/** Returns the body of a request, which must succeed. */
export async function ok(request) {
  const { status, body } = await request
  assert.ok(status < 300, `${status} ${JSON.stringify(body)}`)
  return body
}

export async function makeKit({ node, console: bin, ui, shots, short = false, theme = 'light', nodes = 3, nodeName, audited = new Set(), say = (text) => process.stdout.write(text) }) {
  if (shots) mkdirSync(shots, { recursive: true })
  const rig = await makeRig({ node, console: bin, ui, nodeName })
  const [up, desktop] = await Promise.all([rig.cluster({ nodes }), rig.desktop()]).catch(async (error) => {
    await rig.stop()
    throw error
  })
  // Without a GPU, a spinner costs 60 software-rendered frames per second.
  const media = short ? { colorScheme: theme, reducedMotion: 'reduce' } : {}
  const context = await rig.browser.newContext({ ...media, viewport: { width: 1024, height: 768 }, locale: 'en-US', permissions: ['clipboard-read', 'clipboard-write'] })
  const page = await context.newPage()
  context.setDefaultTimeout(patience)
  const broken = []
  watch(page, broken)
  await confirmConsequences(page)

  const kit = {
    node, rig, up, desktop, context, page, browser: rig.browser, shots, short, say, until, media, broken, area: 'start', id: '', cluster: rig.cluster, stop: rig.stop,
    heading: (name) => page.getByRole('heading', { name, level: 1 }).waitFor(),
    button: (name) => page.getByRole('button', { name, exact: true }),
    async more(name) {
      await page.locator('.head').getByRole('button', { name: 'More actions' }).click()
      return page.getByRole('menuitem', { name, exact: true })
    },
    choose: async (name) => (await kit.more(name)).click(),
    submit: (name) => submit(page, name),
    field: (pointer) => page.locator(`[id="f${pointer}"]`),
    row: (name) => page.getByRole('row', { name }),
    at: (path) => page.evaluate((to) => { location.hash = to }, `#/c/${kit.id}${path}`),
    home: () => page.evaluate(() => { location.hash = '#/' }),
    app: (path, init) => fetchJSON(page, '/api/' + path, init),
    api: (path, init) => fetchJSON(page, `/api/clusters/${kit.id}/v1/${path}`, init),
    step: (what, act) => step(kit, what, act),
    look: (name) => look(kit, name, audited),
    audit: (on = page) => audit(on),
    cut: () => clippedCells(kit.page),
    add: (one, name) => add(kit, one, name),
    async ignoreDisk() {
      const created = await kit.api('definitions/alert', { method: 'POST', body: { name: 'disk', spec: { condition: 'disk', enabled: false } } })
      assert.equal(created.status, 201, JSON.stringify(created.body))
    },
    async on(id, act) {
      const before = kit.id
      kit.id = id
      try {
        return await act()
      } finally {
        kit.id = before
      }
    },
    within(what, ms, target, limit = target) {
      const verdict = ms < target ? 'met' : 'MISSED'
      if (process.env.SIGNALBOX_TEST_TIER === 'bench') { // the row format is that of build/testkit/measurement.go
        say(`MEASURED: ${what} | ${ms.toFixed(1)} ms | - | < ${target.toFixed(0)} ms | < ${limit.toFixed(0)} ms | ${ms < limit ? verdict : 'FAILED'}\n`)
        assert.ok(ms < limit, `${what} took ${ms} ms, want less than ${limit}`)
      } else say(`     ${what}: ${ms.toFixed(1)} ms (limit ${limit.toFixed(0)} ms)\n`)
    },
  }
  return kit
}

/** The boxes of a review's consequences that are not confirmed yet. */
export const unconfirmed = (page) => page.locator('.consequences input:not(:checked)').first()

/** Confirms the consequences of every review before the next action. A test of that question removes the handler. */
export const confirmConsequences = (page) => page.addLocatorHandler(unconfirmed(page), () => page.locator('.consequences input:not(:checked)').evaluateAll((all) => all.forEach((one) => one.click())), { noWaitAfter: true })

async function submit(page, name) {
  const button = page.getByRole('dialog').getByRole('button', { name, exact: true, disabled: false })
  await button.waitFor()
  await page.locator('[data-rehearsal=running]').waitFor({ state: 'detached' })
  await button.click()
}

/** The texts of column headings and times that are clipped, even by a part of a pixel. */
const clippedCells = (page) => page.locator('.th, .td:has(> time)').evaluateAll((all) => all.filter((one) => {
  const range = document.createRange()
  range.selectNodeContents(one)
  const { paddingLeft, paddingRight } = getComputedStyle(one)
  return range.getBoundingClientRect().width > one.getBoundingClientRect().width - parseFloat(paddingLeft) - parseFloat(paddingRight) + 0.01
}).map((one) => one.textContent))

export async function until(holds, what = 'the condition') {
  const deadline = performance.now() + patience
  for (;;) {
    const value = await holds()
    if (value) return value
    assert.ok(performance.now() < deadline, `not within ${patience / 1000} s: ${what}`)
    await new Promise((done) => setTimeout(done, 100))
  }
}

/** Keeps what a page has to say of its own faults. */
export function watch(page, broken) {
  page.on('pageerror', (error) => broken.push(error.stack ?? error.message))
  page.on('console', (message) => {
    // A refusal that the page shows is not a fault of the page.
    if (message.type() === 'error' && !message.text().startsWith('Failed to load resource')) broken.push(message.text())
  })
}

function fetchJSON(page, path, init = {}) {
  const { body, ...rest } = init
  const text = body === undefined || typeof body === 'string' ? body : JSON.stringify(body)
  return page.evaluate(async ([to, options]) => {
    const answer = await fetch(to, { ...options, headers: { 'Content-Type': 'application/json', ...options.headers } })
    return { status: answer.status, body: await answer.json().catch(() => undefined) }
  }, [path, text === undefined ? rest : { ...rest, body: text }])
}

async function step({ page, shots, broken, area, say }, what, act) {
  const began = performance.now()
  try {
    await act()
    assert.deepEqual(broken, [], 'the page has no errors')
    say(`ok   ${area}: ${what} (${((performance.now() - began) / 1000).toFixed(1)} s)\n`)
  } catch (error) {
    if (shots) await page.screenshot({ path: join(shots, `failed-${area}.png`) }).catch(() => undefined)
    throw new Error(`${area}: ${what}: ${error.message}\n     at ${page.url()}`, { cause: error })
  }
}

/** Saves a cluster, claims it or signs in, and answers with its id. */
async function add(kit, one, name) {
  const parsed = await kit.app('clusters/parse', { method: 'POST', body: { link: one.link } })
  assert.equal(parsed.status, 200, JSON.stringify(parsed.body))
  const saved = await kit.app('clusters', { method: 'POST', body: { ...parsed.body.cluster, name } })
  assert.equal(saved.status, 200, JSON.stringify(saved.body))
  const claimed = await kit.app(`clusters/${saved.body.id}/claim`, { method: 'POST', body: { code: parsed.body.code ?? one.claim, name: 'admin', password } })
  assert.equal(claimed.status, 200, JSON.stringify(claimed.body))
  return saved.body.id
}

async function look(kit, name, audited) {
  const { page, shots, short } = kit
  for (const scheme of short ? [kit.media.colorScheme] : ['dark', 'light']) {
    await page.emulateMedia({ colorScheme: scheme })
    const { bar, wide, squeezed } = await page.locator('.bar').evaluate((one) => ({
      bar: Math.min(one.getBoundingClientRect().top, 0) + document.documentElement.scrollTop,
      wide: document.documentElement.scrollWidth - innerWidth,
      squeezed: [...document.querySelectorAll('h1')].filter((title) => title.offsetHeight > title.offsetWidth).map((title) => title.textContent),
    }))
    assert.equal(bar, 0, `${name}: the bar is in sight`)
    assert.ok(wide <= 0, `${name}: the page is ${wide} pixels wider than the window`)
    assert.deepEqual(squeezed, [], `${name}: no title is squeezed into a column`)
    const { violations } = await (short ? auditNew(page, audited) : audit(page))
    assert.deepEqual(violations.map((one) => `${one.id}: ${one.nodes.map((element) => element.html.slice(0, 160)).join(' | ')}`), [], `${name} in ${scheme} is accessible`)
    if (!shots) continue
    for (const [width, height] of sizes) {
      await page.setViewportSize({ width, height })
      await page.screenshot({ path: join(shots, `${name}-${scheme}-${width}.png`) })
    }
    await page.setViewportSize({ width: 1024, height: 768 })
  }
}
