// Takes the pictures of docs/images in the real app: all of them, or those that are named.
//
//   node e2e/pictures.mjs NODE CONSOLE FOLDER [NAME…]
//
// Each file in pictures/ maps names to functions. A function opens its screen, and returns the
// locator or rectangle to show, or nothing for the whole window. It must also work alone.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { makeKit } from './kit.mjs'
import { makeClusters } from './pictures/clusters.mjs'
import { connecting } from './pictures/connecting.mjs'
import { hosts } from './pictures/hosts.mjs'
import { operations } from './pictures/operations.mjs'
import { recipes } from './pictures/recipes.mjs'
import { repairs, reverts } from './pictures/repairs.mjs'
import { demo, incident, screens } from './pictures/screens.mjs'
import { settings } from './pictures/settings.mjs'

/** Each group changes what the earlier ones show. The incident is last, because its charts need minutes of traffic. */
const pictures = { demo, ...recipes, ...connecting, ...repairs, ...screens, ...reverts, ...hosts, ...settings, ...operations, ...incident }

const [node, consoleProgram, folder, ...chosen] = process.argv.slice(2)
for (const name of chosen) assert.ok(name in pictures, `there is no picture ${name}; there are ${Object.keys(pictures).join(', ')}`)
const names = Object.keys(pictures).filter((name) => chosen.length === 0 || chosen.includes(name))

/** The manual is bundled into the binary, so each picture gets a small palette. */
function compress(png, colors) {
  return execFileSync('pngquant', ['--nofs', '--strip', '--speed', '1', String(colors), '-'], { input: png })
}

async function capture(page, part) {
  await page.mouse.move(0, 0)
  await page.locator('.blank[role=status][aria-live]').first().waitFor({ state: 'detached' }) // nothing is loading
  await page.evaluate(() => document.fonts.ready)
  await page.waitForTimeout(800) // charts and diagrams do not signal that they are drawn
  await part?.scrollIntoViewIfNeeded?.()
  const clip = part?.boundingBox ? await part.boundingBox() : part
  return compress(await page.screenshot({ animations: 'disabled', ...(clip && { clip }) }), clip ? 64 : 128)
}

/** Returns whether it succeeded. A failure leaves the previous picture in place. */
async function take(studio, name) {
  const { page, say } = studio
  const started = performance.now()
  try {
    await page.setViewportSize(name in screens || name in incident ? { width: 1440, height: 900 } : { width: 1200, height: 760 })
    const png = await capture(page, await pictures[name](studio))
    writeFileSync(join(folder, `${name}.png`), png)
    say(`ok   ${name} (${Math.round(png.length / 1000)} kB, ${Math.round((performance.now() - started) / 1000)} s)\n`)
    return true
  } catch (error) {
    const path = join(tmpdir(), `signalbox-failed-${name}.png`)
    await page.screenshot({ path })
    say(`FAIL ${name}: ${error.message}\n     the screen is in ${path}\n`)
    return false
  } finally {
    for (const undo of studio.afterPicture.splice(0)) await undo().catch((error) => say(`     cleanup after ${name}: ${error.message}\n`))
    await page.goto('about:blank')
    await page.goto(studio.start)
  }
}

mkdirSync(folder, { recursive: true })
const kit = await makeKit({ node, console: consoleProgram, ui: join(import.meta.dirname, '../dist'), short: true, nodes: 1, nodeName: 'node-1' })
const stops = []
try {
  assert.equal(kit.up.nodes[0].name, 'node-1', 'no picture may show the name of this host')
  kit.context.setDefaultTimeout(30_000)
  await kit.context.addInitScript(() => location.host && localStorage.clear()) // no picture inherits a draft
  await kit.page.goto(kit.desktop.link)
  const studio = { ...kit, stops, start: new URL('/#/', kit.desktop.link).href, afterPicture: [], dialog: kit.page.getByRole('dialog'), clusters: makeClusters(kit, stops) }
  if (names.includes('overview')) await studio.clusters.orders() // its charts fill while other pictures are taken
  const failed = []
  for (const name of names) if (!await take(studio, name)) failed.push(name)
  kit.say(`${names.length - failed.length} of ${names.length} pictures in ${Math.round(performance.now() / 1000)} s\n`)
  if (failed.length > 0) {
    kit.say(`to retry: make screenshots NAMES="${failed.join(' ')}"\n`)
    process.exitCode = 1
  }
} finally {
  for (const stop of stops) await stop()
  await kit.stop()
}
