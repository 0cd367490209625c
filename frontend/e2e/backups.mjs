// Scheduled backups: creating a schedule, running it, downloading its file, and a failure.
import assert from 'node:assert/strict'
import { statSync } from 'node:fs'

export default async function backups({ page, step, look, at, api, button, field, heading }) {
  const succeeds = async (path, init) => assert.ok((await api(path, init)).status < 300, path)
  const vault = (spec) => succeeds('apply', {
    method: 'POST', body: { documents: [{ name: 'vault.json', text: JSON.stringify({ kind: 'outgoing', name: 'e2e-vault', spec: { type: 'folder', folder: { root: 'vault' }, ...spec } }) }] },
  })
  const schedule = page.getByRole('region', { name: 'e2e-nightly' })
  await step('the form creates a schedule', async () => {
    await vault({})
    await at('/backup')
    await page.getByText('No backups are scheduled.').waitFor()
    await page.getByRole('link', { name: 'New backup schedule' }).click()
    await heading('New backup schedule')
    await page.getByLabel('Name', { exact: true }).first().fill('e2e-nightly')
    await field('/connection').click()
    await page.getByRole('option', { name: /e2e-vault/ }).click()
    await pickSchedule(page, field)
    await page.locator('[data-pointer="/passphrase"]').getByRole('button', { name: /^Set: / }).click()
    await field('/passphrase').fill('hush-umbrella-kiosk-parade')
    assert.equal(await page.getByLabel('Secret source').count(), 0)
    await page.getByLabel('Confirm passphrase').fill('hush-umbrella-kiosk-parada')
    await button('Review and save').click()
    await page.getByText('The passphrases do not match.').waitFor()
    assert.equal(await page.getByRole('dialog').count(), 0)
    await look('backups-form')
    await page.getByLabel('Confirm passphrase').fill('hush-umbrella-kiosk-parade')
    await button('Review and save').click()
    await page.getByRole('dialog').getByText('is a folder on the node’s own disk').waitFor()
    await page.getByRole('dialog').getByRole('button', { name: /^(Save|Create)/ }).click()
    await heading('e2e-nightly')
  })
  await step('a run stores a file that can be downloaded', async () => {
    await at('/backup')
    await schedule.getByText('No files yet.').waitFor()
    await schedule.getByRole('button', { name: 'Back up now' }).click()
    await schedule.getByText(/· passed/).waitFor()
    const [download] = await Promise.all([page.waitForEvent('download'), schedule.getByRole('button', { name: 'Download' }).click()])
    const [{ last }] = (await api('backups')).body.items
    assert.deepEqual([download.suggestedFilename(), statSync(await download.path()).size], [last.file, last.bytes])
    await look('backups')
  })
  await step('a failure shows its cause, and the overview leads to it', async () => {
    await vault({ enabled: false })
    await schedule.getByRole('button', { name: 'Back up now' }).click()
    await schedule.getByText(/The last backup failed\. The connection e2e-vault is disabled/).waitFor()
    await schedule.locator('.box.bad', { hasText: 'The last backup failed' }).getByText('Details', { exact: true }).click()
    await schedule.locator('details[open]').getByText('the outgoing connection "e2e-vault" is disabled').waitFor()
    await look('backups-failed')
    await at('/')
    // Findings that earlier areas left can push this one into the collapsed part of the list.
    const more = page.locator('.findings').getByRole('button', { name: /^\d+ more$/ })
    const finding = page.getByRole('link', { name: 'Back up: Backup schedule e2e-nightly needs attention' })
    await finding.or(more).first().waitFor()
    await more.evaluateAll((all) => { for (const one of all) one.click() })
    await finding.click()
    await schedule.waitFor()
    await at('/')
    for (const path of ['definitions/backup/e2e-nightly', 'definitions/outgoing/e2e-vault']) {
      await succeeds(path, { method: 'DELETE', headers: { 'If-Match': `"${(await api(path)).body.version}"` } })
    }
  })
}

async function pickSchedule(page, field) {
  await page.getByRole('combobox', { name: 'Schedule' }).click()
  assert.equal(await page.getByRole('option', { name: 'Every N minutes' }).count(), 0)
  await page.getByRole('option', { name: 'Last day of the month' }).click()
  await page.getByRole('combobox', { name: 'Schedule' }).click()
  await page.getByRole('option', { name: 'Custom (cron)' }).click()
  assert.equal(await field('/cron').inputValue(), '0 3 L * *')
  await field('/cron').fill('0 3 29 2 *')
}
