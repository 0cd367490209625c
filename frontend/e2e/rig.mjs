// Real nodes, the real handler of the desktop and a real browser, all of this run's own.
import { spawn, spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { chromium } from 'playwright-core'

export const hasPython = spawnSync('python3', ['-c', 'import sys; assert sys.version_info >= (3, 10)']).status === 0

const flags = [
  '--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync',
]

/** Clusters start one at a time, because `up --nodes` probes its ports before it binds them. */
let starting = Promise.resolve()

/** Prefers the headless shell, which renders the same pages with less CPU. */
function findChromium() {
  const dirs = (process.env.PATH ?? '').split(delimiter)
  return process.env.CHROMIUM ?? ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'].flatMap((name) => dirs.map((dir) => join(dir, name))).find(existsSync)
}

/** Starts a program and answers with the first line of JSON that it prints. */
async function start({ stops, panics }, bin, args, env = {}) {
  const child = spawn(bin, args, { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, ...env } })
  let log = ''
  child.stderr.on('data', (text) => {
    log = (log + text).slice(-4000)
    const panic = /^(panic|fatal error): [^]*/m.exec(text)
    if (panic) panics.push(panic[0].slice(0, 4000))
  })
  const stop = () => new Promise((done) => {
    if (child.exitCode !== null || child.signalCode !== null) return done()
    child.once('exit', done)
    child.kill('SIGTERM')
  })
  stops.push(stop)
  return new Promise((resolve, reject) => {
    child.once('exit', (code) => reject(new Error(`${bin} ended with ${code}: ${log}`)))
    child.once('error', reject)
    createInterface(child.stdout).once('line', (line) => resolve({ ...JSON.parse(line), child, stop }))
  })
}

/**
 * Answers with cluster({nodes, demo, odb}), which starts one more cluster of real nodes (one whose
 * control address is not on loopback announces itself, see build/ownnet), with
 * console({ui}), which starts one more desktop in a folder of its own or in the one given,
 * with the browser, with the panics of these programs, and with stop, which ends all of them.
 * The node of a single-node cluster is named nodeName, by default after this host.
 */
export async function rig({ node, console: bin, ui, nodeName }) {
  const stops = []
  const panics = []
  const dir = mkdtempSync(join(tmpdir(), 'signalbox-e2e [ü]-'))
  const programs = join(dir, 'bin') // comes first in a desktop's PATH
  let count = 0
  const stop = async () => {
    for (const one of stops.reverse()) await one()
    rmSync(dir, { recursive: true, force: true, maxRetries: 5 })
  }
  const cluster = async ({ nodes = 1, demo = true, odb, program = node, control = '127.0.0.1', port = 0, at = join(dir, `cluster-${++count}`), env } = {}) => {
    const args = ['up', '--dir', at, '--traffic', '127.0.0.1:0', '--control', `${control}:${port}`, '-o', 'json', ...(hasPython ? ['--python'] : [])]
    if (demo) args.push('--demo')
    if (odb) args.push('--odb', odb)
    if (nodes > 1) args.push('--nodes', String(nodes))
    const named = nodeName && nodes === 1 ? { SIGNALBOX_NAME: nodeName, ...env } : env
    const started = starting.then(() => start({ stops, panics }, program, args, named))
    starting = started.catch(() => undefined)
    return { ...await started, dir: at }
  }
  const desktop = (at = join(dir, `app-${++count}`)) =>
    start({ stops, panics }, bin, ['-dir', at, '-ui', ui, '-node', node], { HOME: dir, XDG_CONFIG_HOME: dir, PATH: programs + delimiter + process.env.PATH }).then((one) => ({ ...one, dir: at }))
  try {
    const browser = await chromium.launch({ executablePath: findChromium(), args: flags })
    stops.push(() => browser.close())
    return { cluster, desktop, browser, dir, programs, panics, stop }
  } catch (error) {
    await stop()
    throw error
  }
}
