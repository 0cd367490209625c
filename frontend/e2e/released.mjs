// Today's app and nodes finish the rollout that each release left half done in build/released.
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { password } from './kit.mjs'

const folder = join(import.meta.dirname, '../../build/released')

export default async function released(kit) {
  const archives = readdirSync(folder).map((name) => join(folder, name, 'rollout.tar.gz')).filter(existsSync)
  assert.ok(archives.length > 0, 'a release has a rollout')
  const here = kit.page.url()
  for (const archive of archives) {
    const { desktop, sites } = await start(kit.rig, archive)
    await kit.page.goto(desktop.link)
    await kit.step('a released rollout continues with the reviewed revision, and changes each cluster once', () => finish(kit, sites))
    await kit.page.goto(here)
    await Promise.all([desktop, ...sites].map((one) => one.stop()))
  }
}

/** Starts the clusters of an archive on free ports, and its app. */
async function start(rig, archive) {
  const dir = mkdtempSync(join(rig.dir, 'released-'))
  execFileSync('tar', ['-xzf', archive, '-C', dir])
  const file = join(dir, 'desktop/clusters.json')
  const saved = JSON.parse(readFileSync(file, 'utf8'))
  const sites = []
  for (const cluster of saved.clusters) {
    const at = join(dir, 'sites', cluster.name)
    rmSync(join(at, 'data/clock.json')) // a node that last ran over a year ago distrusts the system clock for a minute
    const up = await rig.cluster({ demo: false, at })
    cluster.urls = [up.control]
    sites.push({ ...up, id: cluster.id, name: cluster.name })
  }
  writeFileSync(file, JSON.stringify(saved))
  return { sites, desktop: await rig.desktop(join(dir, 'desktop')) }
}

/** North is done, South has the change but its response was lost, and West is pending. Staging has moved on. */
async function finish({ page, app, button }, sites) {
  const post = async (path, body) => assert.equal((await app(path, { method: 'POST', body })).status, 200, path)
  const running = () => Promise.all(sites.map(async ({ id, traffic }) => {
    const { site, version } = await (await fetch(`${traffic}/orders`, { method: 'POST' })).json()
    return `${site} v${version} r${(await app(`clusters/${id}/v1/state`)).body.revision}`
  }))
  await post('vault/unlock', { passphrase: 'correct horse battery staple' })
  for (const { id } of sites) await post(`clusters/${id}/sign-in`, { account: 'admin', password }) // the stored sign-ins expire
  assert.deepEqual(await running(), ['Staging v3 r6', 'North v2 r5', 'South v2 r5', 'West v1 r4'])

  await page.reload()
  await page.getByRole('link', { name: 'Promotions 1 unfinished' }).click()
  await page.getByRole('link', { name: 'Orders 2' }).click()
  await button('Review and continue…').click()
  await page.getByRole('region', { name: 'West', exact: true }).getByLabel('Use the version of Staging').check() // that release recorded no origins
  await button('Promote to 2 clusters').click()
  for (const name of ['South', 'West']) {
    await page.getByText(`The change is not verified on ${name}`).waitFor()
    await button('Accept and continue').click()
  }
  await page.locator('[data-rollout=done]').waitFor()
  assert.deepEqual(await running(), ['Staging v3 r6', 'North v2 r5', 'South v2 r5', 'West v2 r5'])
  const [{ targets }] = (await app('rollouts')).body.items
  assert.deepEqual(targets.map(({ before, revision }) => [before, revision]), [[4, 5], [4, 5], [4, 5]], 'every cluster can be reverted')
}
