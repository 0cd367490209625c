// Drives the user interface in real browsers against real clusters.
//
//   node e2e/run.mjs NODE-BINARY CONSOLE-BINARY [--short] [--json] [--shots FOLDER] [AREA|GROUP…]
//
// Every area is a file here that exports one function, which takes the kit (kit.mjs). Two
// lanes run side by side, each with its own browser and cluster. An area must also pass
// alone. With --json the output is the events of `go test -json`, one test per area.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { makeKit } from './kit.mjs'
import start from './start.mjs'

const bench = process.env.SIGNALBOX_TEST_TIER === 'bench'

/**
 * The order is fixed, so that an area always finds the same state. Each group gets a new kit. The areas in
 * `standalone` start their own clusters or need no second node, so in the short form their kit has only one node.
 * What fills or stops a cluster comes last.
 */
const lanes = [{
  theme: 'dark',
  clustered: ['screens', 'navigation', 'labels', 'manual', 'monitoring', 'services', 'npm', 'editor', 'openapi', 'files', 'queues', 'outcomes', 'integrations', 'hl7', 'keys', 'security', 'secondfactor', 'signout', 'clusters'],
  standalone: ['incident', 'charts', 'guide', 'demo', 'links', 'mapper', 'lists', 'documents', 'settings', 'setup', 'recovery', 'local', 'home', 'drift', ...(bench ? ['reviewbench'] : []), 'full'],
}, {
  theme: 'light',
  clustered: ['definitions', 'objects', 'variables', 'kinds', 'jobs', 'safety', 'configuration', 'system', 'backups'],
  standalone: ['flow', 'nodeui', 'sso', 'upgrade', 'nodes', 'forms', 'consequences', 'soap', 'mcp', 'devices', 'blocks', 'workflows', 'todo', 'actions', 'promotion', 'rollouts', 'rehearsal', 'released', 'away'],
}]
/** build/tiers/integration.go runs each group as a suite, and lists their names. */
const groups = new Map(lanes.flatMap((one) => [[`${one.theme}-clustered`, one.clustered], [`${one.theme}-standalone`, one.standalone]]))
const known = [...groups.values()].flat()

/** Areas that check that no edit is lost. build/tiers recognises the marker (testkit.NoRerunMarker). */
const integrity = ['safety', 'jobs', 'recovery']
const noRerun = 'data integrity test: a failure is never rerun\n'

const { values: { short, json, shots }, positionals: [node, console, ...names] } = parseArgs({
  allowPositionals: true, options: { short: { type: 'boolean' }, json: { type: 'boolean' }, shots: { type: 'string' } },
})
assert.ok(node && console, 'the binaries of the node and of the console are needed')
const chosen = names.flatMap((name) => groups.get(name) ?? [name])
for (const one of chosen) assert.ok(known.includes(one), `there is no area ${one}; there are ${known.join(', ')}`)

const seconds = (since) => Math.round((performance.now() - since) / 1000)

function report(Action, Test, { Output, Elapsed }) {
  if (json) process.stdout.write(JSON.stringify({ Action, Package: 'frontend/e2e', Test, Output, Elapsed }) + '\n')
  else if (Output) process.stdout.write(Output)
  if (Elapsed !== undefined && (Test || !json)) process.stdout.write(`      ${Action} ${Test ?? 'e2e'} (${Elapsed}s)\n`)
}

/** Runs areas in order and returns whether all passed. The area after a failure gets a new kit. */
async function group(areas, options) {
  let kit, current
  let passed = true
  const say = (Output) => report('output', current, { Output })
  for (current of areas.filter((area) => chosen.length === 0 || chosen.includes(area))) {
    const began = performance.now()
    try {
      if (!kit) {
        kit = await makeKit({ node, console, ui: join(import.meta.dirname, '../dist'), shots, short, say, ...options })
        await start(kit, current === 'screens')
      }
      if (json && integrity.includes(current)) say(noRerun)
      kit.area = current
      await kit.home()
      await kit.heading('Clusters')
      await kit.page.locator('.notices .close').evaluateAll((all) => { for (const one of all) one.click() })
      await (await import(`./${current}.mjs`)).default(kit)
      assert.equal(kit.rig.panics.length, 0, 'a program crashed')
      report('pass', current, { Elapsed: seconds(began) })
    } catch (error) {
      say([`FAILED ${error.message}`, ...kit?.rig.panics ?? [], ''].join('\n'))
      report('fail', current, { Elapsed: seconds(began) })
      passed = false
      await kit?.stop()
      kit = undefined
    }
  }
  await kit?.stop()
  return passed
}

async function lane({ theme, clustered, standalone }) {
  const audited = new Set()
  const nodes = short && !bench ? 1 : 3
  return [await group(clustered, { theme, audited }), await group(standalone, { theme, audited, nodes })].every(Boolean)
}

const began = performance.now()
// One lane would distort the measurements of the other.
const passed = (bench ? [await lane(lanes[0]), await lane(lanes[1])] : await Promise.all(lanes.map(lane))).every(Boolean)
if (!passed) report('output', undefined, { Output: 'FAIL\n' })
report(passed ? 'pass' : 'fail', undefined, { Elapsed: seconds(began) })
// A step that failed may have left a timer or a socket behind.
process.stdout.write('', () => process.exit(passed ? 0 : 1))
