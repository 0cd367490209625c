// Home with many running clusters: 50 in `make bench`, otherwise 3.
const count = process.env.SIGNALBOX_TEST_TIER === 'bench' ? 50 : 3

export default async function home(kit) {
  const { page, desktop, rig } = kit
  const added = []
  try {
    for (let i = 2; i <= count; i++) {
      const up = await kit.cluster({ demo: false })
      added.push({ up, id: await kit.add(up, `Site ${i}`) })
    }
    await kit.step('after a start of the app, Home shows the health of the clusters and opens the last one', async () => {
      await page.goto('about:blank')
      await desktop.stop()
      const began = performance.now()
      Object.assign(desktop, await rig.desktop(desktop.dir))
      await page.goto(desktop.link)
      await page.getByText(`${count} clusters`).first().waitFor()
      await page.getByPlaceholder('Search').fill(`Site ${count}`)
      const last = kit.row(new RegExp(`Site ${count}.*(Healthy|Warning)`))
      await last.waitFor()
      kit.within(`home with ${count} clusters`, performance.now() - began, 2000, 3000)
      await last.getByText(`Site ${count}`).click()
      await kit.heading(`Site ${count}`)
    })
  } finally {
    await kit.home()
    for (const { id } of added) await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await Promise.all(added.map(({ up }) => up.stop()))
  }
}
