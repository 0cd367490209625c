// The sidebar, its badges, the tabs and breadcrumbs, the palette, and the URLs and shortcuts of earlier releases.
import assert from 'node:assert/strict'

/** Released paths, each with its shortcut after g, if any, and the entry that the breadcrumbs must show. */
const released = [
  ['/messages', 'm', 'Messages'], ['', 'o', 'Overview'], ['/queues', 'q', 'Queues'], ['/statistics', 't', 'Statistics'], ['/logs', 'i', 'Logs'],
  ['/services', 's', 'Services'], ['/jobs', 'j', 'Jobs'], ['/nodes', 'n', 'Nodes'], ['/balancer', 'l', 'Load balancing'], ['/state', 'v', 'Shared state'],
  ['/history', 'r', 'History'], ['/drift', '5', 'Drift'], ['/apply', 'p', 'Plan and apply'], ['/export', 'e', 'Export'], ['/access', 'y', 'Your access'], ['/audit', 'a', 'Audit log'],
  ['/accounts', 'u', 'Accounts'], ['/keys', 'k', 'Keys and CA'], ['/backup', 'b', 'Backup'], ['/odb', 'd', 'Database'],
  ['/d/security', '', 'Credentials'], ['/d/service', '', 'Services'], ['/d/outgoing', '', 'Connections'], ['/d/channel', '', 'Channels'],
  ['/d/certificate', '', 'Certificates'], ['/d/balancer', '', 'Load balancing'], ['/d/calendar', '', 'Calendars'], ['/d/job', '', 'Jobs'], ['/d/cache', '', 'Caches'],
  ['/d/dictionary', '', 'Dictionaries'], ['/d/monitoring', '', 'Monitoring settings'], ['/d/redis', '', 'Redis'], ['/d/secret', '', 'Secrets'],
  ['/new/outgoing', '', 'Connections'], ['/d/service/signalbox.echo', '', 'Services'], ['/history/1', '', 'History'],
  ['/alerts', 'w', 'Alerts'], ['/timeline', '1', 'Timeline'], ['/alert-rules', '2', 'Alert rules'], ['/notifiers', '3', 'Notifiers'], ['/upgrade', '4', 'Upgrade'],
  ['/integrations', '6', 'Integrations'], ['/workflows', '7', 'Workflows'], ['/outcomes', '8', 'Outcomes'], ['/flow', 'f', 'Flow map'], ['/guide', 'z', 'New integration'],
  ['/d/alert', '', 'Alert rules'], ['/d/backup', '', 'Backup'], ['/d/notifier', '', 'Notifiers'], ['/d/identity', '', 'Identity providers'], ['/d/pubsub', '', 'Pub/sub clients'],
  ['/d/tunnel', '', 'Tunnels'], ['/d/userconfig', '', 'Zato user configs'], ['/d/variable', '', 'Variables'], ['/package', '', 'New package'], ['/resume', '', 'Backup'],
  ['/nodes/join', '', 'Add a node'], ['/nodes/restart', '', 'Rolling restart'], ['/settings', '', 'Cluster settings'], ['/sign-in', '', 'Your session'], ['/manual', '', 'Manual'],
]

/** Released paths outside a cluster, and their last breadcrumb. */
const releasedOutside = [
  ['add', 'Add a cluster'], ['setup', 'Set up a host'], ['compare', 'Compare clusters'], ['rollouts', 'Promotions'], ['rollouts/new', 'New'],
  ['preferences', 'Preferences'], ['about', 'About'], ['manual', 'Manual'], ['', 'Clusters'],
]

const sections = (page) => page.locator('.nav > ul > li > a')

const tabs = (page) => page.locator('.screen-tabs a')
const crumbs = (page) => page.getByRole('navigation', { name: 'Breadcrumbs' })

/** Opens each section of the cluster in turn, and calls visit with its link and its tabs while it is open. */
export async function eachSection(page, visit) {
  await page.locator('.nav[data-complete]').waitFor()
  for (const link of await page.locator('.nav a[href^="#/c/"]').all()) {
    await link.dispatchEvent('click') // does not wait for the previous screen to finish rendering
    await link.and(page.locator('[aria-current]')).waitFor()
    await visit(link.or(tabs(page)))
  }
}

async function assertFits(page) {
  const overflow = await page.locator('.nav').evaluate((nav) => ({
    hiddenHeight: nav.scrollHeight - nav.clientHeight,
    wrappedTitles: [...nav.querySelectorAll('a:not(:has(.badge)) .grow')].filter((one) => one.scrollWidth > one.clientWidth || one.clientHeight > 20).map((one) => one.textContent),
    tabRows: new Set([...document.querySelectorAll('.screen-tabs a')].map((one) => one.offsetTop)).size || 1,
  }))
  assert.deepEqual(overflow, { hiddenHeight: 0, wrappedTitles: [], tabRows: 1 })
}

export default async function navigation(kit) {
  await layout(kit)
  await destinations(kit)
  await indicators(kit)
}

async function layout(kit) {
  const { page, step, look, at, heading } = kit
  const chooseLanguage = async (menu, name) => {
    await kit.button(menu).click()
    await page.getByRole('menuitemradio', { name }).click()
  }

  await step('all groups fit the smallest window, in German too', async () => {
    await at('/state')
    await tabs(page).getByText('Beacon').waitFor() // a kind that the console does not know
    assert.deepEqual(await page.locator('.nav-heading').allTextContents(), ['All clusters', 'Operate', 'Build', 'Administer'])
    assert.equal(await sections(page).locator('svg').count(), await sections(page).count())
    await chooseLanguage('Menu', 'Deutsch')
    await page.locator('.nav').getByRole('link', { name: 'Verbindungen' }).waitFor()
    await eachSection(page, () => assertFits(page))
    await look('navigation-german')
    await chooseLanguage('Menü', 'English')
  })
  await step('Home has the sidebar of the last cluster, which leads to devices and rejected records', async () => {
    await page.locator('.nav').getByRole('link', { name: 'Clusters', exact: true }).click()
    await heading('Clusters')
    await assertFits(page)
    await look('navigation-home')
    for (const name of ['Rejected records', 'Devices']) {
      await page.locator('.nav').getByRole('link', { name }).click()
      await heading(name)
      assert.ok(page.url().includes(`#/c/${kit.id}/`))
    }
  })
  await step('the breadcrumbs lead back to the list', async () => {
    await at('/d/channel/demo.orders.create')
    await heading('demo.orders.create')
    assert.deepEqual(await crumbs(page).getByRole('listitem').allTextContents(), ['Build', 'Channels', 'demo.orders.create'])
    await look('navigation-crumbs')
    await crumbs(page).getByRole('link', { name: 'Channels' }).click()
    await heading('Channels')
  })
}

async function destinations(kit) {
  const { page, step, at, heading } = kit
  const current = (title) => crumbs(page).getByText(title, { exact: true }).waitFor()
  await step('released URLs and shortcuts open their screens', async () => {
    for (const [path, key, title] of released) {
      if (key) {
        await page.keyboard.type('g' + key)
        await page.waitForURL((url) => url.hash === `#/c/${kit.id}${path}`)
      } else {
        await at(path)
      }
      await current(title)
      await page.locator('main h1').waitFor()
      await assertFits(page)
    }
    for (const [path, title] of releasedOutside) {
      await page.evaluate((hash) => { location.hash = hash }, `#/${path}`)
      await current(title)
      await page.locator('main h1').waitFor()
    }
    await page.keyboard.type('gc')
    await heading('Channels')
    await page.keyboard.type('gx')
    await heading('Connections')
  })
  await step('the top bar leads to the account and the cluster settings', async () => {
    await page.getByRole('banner').getByRole('link', { name: 'admin', exact: true }).click()
    await kit.button('Sign out').waitFor()
    await page.getByRole('banner').getByRole('link', { name: / settings$/ }).click()
    await page.waitForURL(/\/settings$/)
    await page.locator('.nav').getByRole('link', { name: 'Integrations' }).click()
    await page.getByRole('link', { name: 'New integration' }).first().click()
    await page.waitForURL(/\/guide$/)
  })
  await step('the palette finds screens by their names and by synonyms', async () => {
    await at('')
    await page.keyboard.press('Control+k')
    for (const [typed, title] of [['connection', 'Connections'], ['outgoing', 'Connections'], ['users', 'Accounts'], ['odb', 'Database'], ['wizard', 'New integration'], ['Sicherung', 'Backup']]) {
      await page.getByRole('dialog').getByRole('combobox').fill(typed)
      await page.getByRole('option', { selected: true }).getByText(title, { exact: true }).waitFor()
    }
    await page.keyboard.press('Escape')
  })
}

async function indicators(kit) {
  const { page, step, look, at, api, heading } = kit
  await step('a connection that is down has a badge until it is deleted', async () => {
    const made = await api('definitions/outgoing', { method: 'POST', body: { name: 'navigation.down', spec: { url: 'http://127.0.0.1:9/' } } })
    assert.ok(made.status < 300, JSON.stringify(made.body))
    const entry = sections(page).filter({ hasText: 'Connections' })
    await entry.getByRole('img', { name: '1 problem' }).click()
    await heading('Connections')
    await look('navigation-badge')
    assert.equal((await api('definitions/outgoing/navigation.down', { method: 'DELETE', headers: { 'If-Match': '"1"' } })).status, 200)
    await at('')
    await entry.getByRole('img').waitFor({ state: 'detached' })
  })
  await step('the menu and the list of shortcuts are accessible', async () => {
    await kit.button('Menu').click()
    await look('navigation-menu')
    await page.getByRole('menuitem', { name: 'Keyboard shortcuts' }).click()
    await page.getByRole('dialog').getByText('Connections').waitFor()
    await look('navigation-shortcuts')
    await page.keyboard.press('Escape')
  })
}
