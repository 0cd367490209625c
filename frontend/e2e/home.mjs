// Home with many running clusters: 50 in `make bench`, otherwise 3.
const bench = process.env.SIGNALBOX_TEST_TIER === 'bench'
const few = 3
const count = bench ? 50 : few
const rounds = bench ? 3 : 1

const healthOf = (kit, site) => kit.row(new RegExp(`Site ${site}.*(Healthy|Warning)`))

/** Returns the median time from a start of the app until Home shows the health of the last cluster. */
async function startTime(kit, clusters) {
  const { page, desktop, rig } = kit
  const times = []
  while (times.length < rounds) {
    await page.goto('about:blank')
    await desktop.stop()
    const began = performance.now()
    Object.assign(desktop, await rig.desktop(desktop.dir))
    await page.goto(desktop.link)
    await page.getByText(`${clusters} clusters`).first().waitFor()
    await page.getByPlaceholder('Search').fill(`Site ${clusters}`)
    await healthOf(kit, clusters).waitFor()
    times.push(performance.now() - began)
  }
  return times.sort((a, b) => a - b)[(rounds - 1) / 2]
}

export default async function home(kit) {
  const running = []
  const added = []
  const addUpTo = async (last) => {
    for (let site = added.length + 2; site <= last; site++) added.push(await kit.add(running[site - 2], `Site ${site}`))
  }
  try {
    while (running.length < count - 1) running.push(await kit.cluster({ demo: false }))
    await kit.step('after a start of the app, Home shows the health of the clusters and opens the last one', async () => {
      // The nodes share the host with the app, so all of them run during the baseline too.
      await addUpTo(few)
      const baseline = await startTime(kit, few)
      if (bench) {
        await addUpTo(count)
        kit.within(`home with ${count} clusters (${baseline.toFixed(0)} ms with ${few})`, await startTime(kit, count), 2000, Math.max(2000, 4 * baseline))
      }
      await healthOf(kit, count).getByText(`Site ${count}`).click()
      await kit.heading(`Site ${count}`)
    })
  } finally {
    await kit.home()
    for (const id of added) await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await Promise.all(running.map((up) => up.stop()))
  }
}
