// Follows the links on the demo's screens, after its checklist has left messages, runs and a rejected record.
import assert from 'node:assert/strict'
import { checklist } from './demo.mjs'
import { ok, until } from './kit.mjs'

/** Headings and messages that a link must never lead to. */
const deadEnds = /encountered an error|Not found|does not exist|not in (the|your) list|does not allow|Request rejected|could not complete|is not responding|not upgraded/i

const longPoll = /\/(events|logs)\?/

export default async function links(kit) {
  const { page, step, at, api, button } = kit
  const up = await kit.cluster({})
  const id = await kit.add(up, 'Demo')
  await kit.on(id, async () => {
    await checklist(kit)
    await step('the purchase is approved, and a record is rejected', async () => {
      const sample = Buffer.from((await ok(api('integrations/demo-stock/sample'))).content, 'base64').toString()
      await button('Run with the sample').click()
      const chooser = page.waitForEvent('filechooser')
      await button('Choose a file…').click()
      await (await chooser).setFiles({ name: 'bad.csv', mimeType: 'text/csv', buffer: Buffer.from(sample.replace('400', 'many')) })
      await button('Send').click()
      await page.getByText('1 rejected').first().waitFor()
      await page.keyboard.press('Escape')
      await at('')
      await page.locator('.demo-checklist a[href*="todo"]').click()
      await page.getByRole('listitem').filter({ hasText: 'PR-1001' }).getByRole('button', { name: 'Approve' }).first().click()
      await page.getByRole('dialog').getByRole('button', { name: 'Approve' }).click()
      await until(async () => (await ok(api('workflow-run?workflow=demo.purchases.approve&id=PR-1001&content=false'))).state === 'done', 'the run ends')
    })
    await step('every link leads to a screen without an error', () => crawl(kit))
  })
  await kit.home()
  await kit.app(`clusters/${id}`, { method: 'DELETE' })
  await up.stop()
}

/**
 * Opens each link of each screen. Screens that differ only in an ID, a number or a filter's value are endless,
 * so only the first of them adds its links. The manual has its own area.
 */
async function crawl({ page, id, broken, say }) {
  const requests = trackRequests(page)
  const origins = new Map([[`#/c/${id}`, 'the start']]) // grows during the loop
  const expanded = new Set()
  const failures = []
  for (const [to, from] of origins) {
    const { errors, found } = await open(page, to, requests)
    failures.push(...[...errors, ...broken.splice(0)].map((error) => `${to} (from ${from}): ${error}`))
    if (expanded.has(shapeOf(to)) || /\/manual\b/.test(to)) continue
    expanded.add(shapeOf(to))
    for (const link of found) {
      const isOtherCluster = link.startsWith('#/c/') && !link.startsWith(`#/c/${id}`)
      if (!origins.has(link) && !isOtherCluster) origins.set(link, to)
    }
  }
  requests.stop()
  say(`     ${origins.size} links on ${expanded.size} screens\n`)
  assert.deepEqual(failures, [])
  for (const part of ['/messages/', '/history/', '/d/channel/', '/integrations/']) assert.ok([...origins.keys()].some((to) => to.includes(part)), `a link has ${part}`)
}

/** A screen without the values that identify its object or filter. */
function shapeOf(to) {
  const [path, query] = to.split('?')
  const parts = path.split('/').slice(3)
  const named = ['d', 'new'].includes(parts[0]) ? 2 : 1
  const parameters = [...new URLSearchParams(query)].map(([name, value]) => (['tab', 'view'].includes(name) ? `${name}=${value}` : name))
  return to.startsWith('#/c/') ? [...parts.map((part, i) => (i < named ? part : '*')), ...parameters.sort()].join(' ') : path
}

function trackRequests(page) {
  const pending = new Set()
  const started = (request) => { if (!longPoll.test(request.url())) pending.add(request) }
  const ended = (request) => pending.delete(request)
  const listeners = [['request', started], ['requestfinished', ended], ['requestfailed', ended]]
  for (const [event, listener] of listeners) page.on(event, listener)
  return { pending, stop: () => { for (const [event, listener] of listeners) page.off(event, listener) } }
}

/** Returns the errors and the links of a screen, once it has loaded. */
async function open(page, to, { pending }) {
  await page.evaluate((hash) => { location.hash = hash }, to)
  await until(async () => {
    const wasIdle = pending.size === 0
    const loading = await page.evaluate(async () => {
      await new Promise(requestAnimationFrame)
      await new Promise(requestAnimationFrame)
      return document.querySelector('main .blank[role=status]') !== null || document.querySelector('main').innerText === ''
    })
    return wasIdle && !loading && pending.size === 0
  }, `${to} loads`)
  const { notices, found } = await page.evaluate(() => ({
    notices: [...document.querySelectorAll('main .blank h2, main [role=alert], [role=dialog] [role=alert]')].map((one) => one.innerText),
    found: [...document.querySelectorAll('a[href^="#/"]')].map((one) => one.getAttribute('href')),
  }))
  return { errors: notices.filter((text) => deadEnds.test(text)), found }
}
