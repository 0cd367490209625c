// The review of a second promotion to 50 running clusters. Only `make bench` runs it.
import { mergeRequest, orders } from './merge.mjs'
import { site } from './sites.mjs'

const count = 50

export default async function reviewbench(kit) {
  const { page } = kit
  // Home would query and redraw every cluster while they are set up.
  await page.evaluate(() => { location.hash = '#/rollouts' })
  const source = await site(kit, 'Staging')
  const targets = []
  try {
    await source.deploy('orders', orders('one'))
    await source.put(Object.fromEntries(Array.from({ length: 100 }, (_, i) => [`channel/orders${i}`, { method: 'POST', path: `/orders${i}`, service: 'orders.accept' }])))
    const first = await mergeRequest(source)
    for (let i = 1; i <= count; i++) {
      targets.push(await site(kit, `Site ${i}`))
      await targets.at(-1).api('merge', first)
    }
    await source.deploy('orders', orders('two'))
    await source.patch('channel/orders0', { path: '/v2/orders' })
    await targets[0].deploy('orders', orders('hotfix'))
    await kit.step(`the review shows the shared plan and the one conflict of ${count} clusters`, async () => {
      const query = new URLSearchParams({ from: source.id, revision: await source.revision(), clusters: targets.map((one) => one.id).join('\n') })
      await page.evaluate((to) => { location.hash = to }, `#/rollouts/new?${query.toString()}`)
      await kit.button('Save and continue').click({ trial: true })
      const began = performance.now()
      await kit.button('Save and continue').click()
      await page.locator('[data-review=ready]').getByText(`Same plan on ${count - 1} clusters`).waitFor()
      const took = performance.now() - began
      await page.getByRole('region', { name: 'Site 1', exact: true }).getByRole('radiogroup', { name: 'package/orders' }).waitFor()
      await kit.look('review-many')
      kit.within(`review for ${count} clusters`, took, 5000)
    })
  } finally {
    for (const { id } of (await kit.app('rollouts')).body.items) await kit.app(`rollouts/${id}`, { method: 'DELETE' })
    for (const { id } of [source, ...targets]) await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await Promise.all([source, ...targets].map(({ up }) => up.stop()))
  }
}
