// Operates the integration builder, for the areas that use it.
import assert from 'node:assert/strict'

export function builderDriver({ page, api, at, button, heading }) {
  const dialog = page.getByRole('dialog')
  const fill = (label, value, within = page) => within.getByLabel(label, { exact: true }).and(page.locator('input, textarea')).fill(value)
  const group = (name, within = page) => within.getByRole('group', { name, exact: true })
  async function select(label, option, within = page) {
    const input = within.getByRole('combobox', { name: label, exact: true })
    // A list is hidden if a late warning pushes its input out of view.
    await input.evaluate((element) => element.scrollIntoView({ block: 'center' }))
    await input.press('ArrowDown')
    await page.getByRole('option', { name: option, exact: true }).click()
    await page.keyboard.press('Escape')
  }
  return {
    dialog, fill, group, select,
    part: (title, nth = 0) => page.locator('.builder-card').filter({ has: page.getByText(title, { exact: true }) }).nth(nth).click(),
    counts: (read, written, skipped, rejected) => page.getByText(`${read} read, ${written} written, ${skipped} skipped, ${rejected} rejected`).waitFor(),
    options: (field) => group(field).getByRole('button', { name: 'Options' }).click(),
    start: async (job, name) => {
      if (await button('Create another').isVisible()) await button('Create another').click()
      else await at('/guide')
      await page.locator('.builder-job').getByText(job).click()
      await fill('Name', name, dialog)
      await button('Continue').click()
      await heading(`New integration ${name}`)
    },
    async append(what, kind) {
      await button(`Add ${what}`).click()
      await page.getByRole('menuitem', { name: new RegExp(`^${kind}`) }).click()
    },
    async constant(field, value) {
      await select(`Value of ${field}`, 'Constant')
      await fill('Constant', value, group(field))
    },
    upload: async (name, content, label = 'Upload file') => {
      const [chooser] = await Promise.all([page.waitForEvent('filechooser'), button(label).click()])
      await chooser.setFiles({ name, mimeType: 'application/octet-stream', buffer: Buffer.from(content) })
    },
    /** Makes a new webhook public and synchronous. */
    async openWebhook() {
      await page.getByRole('combobox', { name: 'Access' }).press('Backspace')
      await page.keyboard.press('Escape')
      await select('Response to the sender', 'Wait for the result')
    },
    /** Creates the integration, and makes a file channel poll faster. */
    async create(name) {
      await button('Create integration').click()
      await button('Create and start').click()
      await heading(`${name} is ready`)
      const { spec } = (await api(`definitions/channel/${name}`)).body
      if (spec?.transport !== 'file') return
      const text = JSON.stringify({ kind: 'channel', name, spec: { ...spec, file: { ...spec.file, settle: '0s', every: '50ms' } } })
      assert.equal((await api('apply', { method: 'POST', body: { documents: [{ name: 'e2e.json', text }] } })).status, 200)
    },
  }
}
