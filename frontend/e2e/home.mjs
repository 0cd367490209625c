// Home and To do with many running clusters: 50 in `make bench`, otherwise 3.
const bench = process.env.SIGNALBOX_TEST_TIER === 'bench'
const few = 3
const count = bench ? 50 : few
const rounds = bench ? 3 : 1

const healthOf = (kit, site) => kit.row(new RegExp(`Site ${site}.*(Healthy|Warning)`))

async function homeIsShown(kit, clusters) {
  await kit.page.getByText(`${clusters} clusters`).first().waitFor()
  await kit.page.getByPlaceholder('Search').fill(`Site ${clusters}`)
  await healthOf(kit, clusters).waitFor()
}

/** The list is complete when the sidebar counts the approval of each site. */
async function todoIsShown({ page }, clusters) {
  await page.waitForFunction((n) => Number(/^\((\d+)\)/.exec(document.title)?.[1]) >= n, clusters - 1)
  await page.getByText('Open the gate?').first().waitFor()
}

const gate = `import { workflow } from "@signalbox/sdk";
export const gate = workflow({ name: "site.gate", id: () => "1", run: (w) => w.wait(["approved", "rejected"], { timeout: "1h", ask: "Open the gate?" }) });
`

async function addApproval({ api, until }) {
  await api('deploy', { method: 'POST', body: { packages: [{ name: 'gate', files: { 'main.ts': { text: gate } } }] } })
  await api('services/site.gate/invoke', { method: 'POST', body: {} })
  await until(async () => (await api('todo')).body.items.length > 0, 'the approval waits')
}

/** Returns the median time from a start of the app until a screen is shown. */
async function startTime(kit, clusters, isShown = homeIsShown, path = '') {
  const { page, desktop, rig } = kit
  const times = []
  while (times.length < rounds) {
    await page.goto('about:blank')
    await desktop.stop()
    const began = performance.now()
    Object.assign(desktop, await rig.desktop(desktop.dir))
    await page.goto(desktop.link + path)
    await isShown(kit, clusters)
    times.push(performance.now() - began)
  }
  return times.sort((a, b) => a - b)[(rounds - 1) / 2]
}

export default async function home(kit) {
  const running = []
  const added = []
  const addUpTo = async (last) => {
    for (let site = added.length + 2; site <= last; site++) {
      added.push(await kit.add(running[site - 2], `Site ${site}`))
      await kit.on(added.at(-1), () => addApproval(kit))
    }
  }
  try {
    while (running.length < count - 1) running.push(await kit.cluster({ demo: false }))
    await kit.step('after a start of the app, Home shows the health of the clusters and opens the last one', async () => {
      // The nodes share the host with the app, so all of them run during the baseline too.
      await addUpTo(few)
      const todoBaseline = await startTime(kit, few, todoIsShown, '#/todo')
      const baseline = await startTime(kit, few)
      if (bench) {
        await addUpTo(count)
        kit.within(`to do with ${count} clusters (${todoBaseline.toFixed(0)} ms with ${few})`, await startTime(kit, count, todoIsShown, '#/todo'), 2000, Math.max(2000, 4 * todoBaseline))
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
