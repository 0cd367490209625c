// A nightly job as a new administrator meets it: made, seen, run, broken, and the reason found.
import assert from 'node:assert/strict'
import { until } from './kit.mjs'

const code = (line) => `import { service } from '@signalbox/sdk'\nexport const nightly = service({ name: 'e2e.nightly', handle(ctx, input: { day: number }) { ${line} } })\n`

/** Puts a service in force that does what one line says. */
async function deploy({ api }, line) {
  const done = await api('deploy', { method: 'POST', body: { packages: [{ name: 'e2e-nightly', files: { 'nightly.ts': { text: code(line) } } }] } })
  assert.equal(done.status, 200, JSON.stringify(done.body).slice(0, 400))
}

export default async function jobs(kit) {
  await make(kit)
  await run(kit)
  await pause(kit)
  await longNumbers(kit)
  await lists(kit)
}

async function make(kit) {
  const { page, step, look, at, api, button, field, heading } = kit
  await step('the screen leads to a new job', async () => {
    await deploy(kit, 'return { counted: input.day }')
    await at('/jobs')
    await page.getByRole('link', { name: /^(New job|Create your first job)$/ }).click()
    await heading('New job')
  })
  await step('the next calls are there while the rule is typed, and its faults at their fields', async () => {
    await page.getByLabel('Name', { exact: true }).first().fill('nightly')
    await field('/service').fill('e2e.nightly')
    assert.equal(await field('/cron').count(), 0, 'cron is only a custom choice')
    await page.getByRole('combobox', { name: 'Schedule' }).click()
    await page.getByRole('option', { name: 'Every day at' }).click()
    await page.locator('.next-calls li').nth(5).getByText('02:30').waitFor()
    await page.getByRole('combobox', { name: 'Schedule' }).click()
    await page.getByRole('option', { name: 'Custom (cron)' }).click()
    assert.equal(await field('/cron').inputValue(), '30 2 * * *')
    await field('/zone').fill('Europe/Warsaw')
    await page.locator('.next-calls').getByText('your time').first().waitFor()
    await field('/cron').fill('30 26 * * *')
    await page.locator('[data-pointer="/cron"] .fault').waitFor()
    await field('/cron').fill('30 2 * * *')
    await page.locator('[data-pointer="/cron"] .fault').waitFor({ state: 'detached' })
    await field('/payload').fill('{"day": 7}')
    assert.equal(await field('/interval').count(), 0, 'only the chosen kind of schedule is shown')
    await look('job-form')
  })
  await step('it is saved, and is among what comes next', async () => {
    await button('Review and save').click()
    await page.getByText(/Ready to save|warnings? before you save|consequences? of the change/).first().waitFor()
    await button('Save').click()
    await heading('nightly')
    await button('Run now').waitFor()
    assert.deepEqual((await api('definitions/job/nightly')).body.spec, { service: 'e2e.nightly', cron: '30 2 * * *', zone: 'Europe/Warsaw', payload: { day: 7 } })
    await at('/jobs')
    await page.locator('.timeline').getByRole('link', { name: 'nightly' }).waitFor()
    await page.locator('.load-cells').waitFor()
    await page.locator('.figure', { hasText: 'Scheduler leader' }).getByText(/^node-/).waitFor()
    await page.getByText('No scheduler leader').waitFor({ state: 'detached' })
    await look('jobs')
  })
}

async function run(kit) {
  const { page, step, look, at, button, heading } = kit
  const dialog = page.getByRole('dialog')
  await step('it is run now, and what it answered is kept', async () => {
    await page.locator('.timeline').getByRole('link', { name: 'nightly' }).click()
    await heading('nightly')
    await at('/d/job/nightly')
    await page.getByRole('link', { name: 'Run now' }).click()
    await dialog.getByRole('button', { name: 'Run now' }).click()
    await page.locator('.run-box[data-run="done"]').getByText('{"counted":7}').waitFor()
  })
  await step('it breaks: the reason stands on top of the overview, and with its run', async () => {
    await deploy(kit, "throw new Error('no room for day ' + input.day)")
    await button('Run now').click()
    await dialog.getByLabel('Payload').fill('{"day": 31}')
    await dialog.getByRole('button', { name: 'Run now' }).click()
    await page.locator('.run-box[data-run="failed"]').getByText(/no room for day 31/).waitFor()
    await page.locator('.page .head .status-badge', { hasText: 'Failed' }).waitFor()
    await look('job')
    await page.locator('.run-box').getByRole('link', { name: /^nightly\.ts:2/ }).click()
    await page.locator('.cm-content').getByText('no room for day').waitFor()
    await at('/jobs?tab=list')
    await kit.row('nightly').locator('.status-badge[data-code="failed"]', { hasText: 'Failed' }).waitFor()
    await at('/jobs')
    await page.locator('[data-trouble="failed"]').getByText(/^no room for day 31/).waitFor()
  })
}

async function pause({ page, step, look, button }) {
  const dialog = page.getByRole('dialog')
  await step('a pause says who made it, and why it did not run is answered', async () => {
    await page.locator('[data-trouble="failed"]').getByRole('link', { name: 'nightly', exact: true }).click()
    await button('Pause').click()
    await dialog.getByLabel('Reason').fill('the disk is full')
    await dialog.getByRole('button', { name: 'Pause' }).click()
    await page.getByText('This job has been paused').waitFor()
    await page.getByText(/by admin.*the disk is full/).waitFor()
    await page.getByLabel('When (time zone Europe/Warsaw)').fill('2026-01-02 02:30')
    await button('Explain').click()
    await page.locator('.answer-why strong').waitFor()
    await look('job-paused')
    await button('Resume').click()
    await page.getByText('This job has been paused').waitFor({ state: 'detached' })
  })
}

async function longNumbers({ page, step, at, api, button, field, heading, id }) {
  await step('saving a job preserves a long number in a field that was not edited', async () => {
    const body = '{"name":"long","spec":{"service":"e2e.nightly","cron":"30 2 1 1 *","payload":{"id":7205759403792793601}}}'
    assert.equal((await api('definitions/job', { method: 'POST', body })).status, 201)
    await at('/d/job/long')
    await heading('long')
    await field('/cron').fill('45 3 1 1 *')
    await button('Review and save').click()
    await page.getByText(/Ready to save|warnings? before you save|consequences? of the change/).first().waitFor()
    await button('Save').click()
    const stored = await until(async () => {
      const text = await page.evaluate(async (path) => (await fetch(path)).text(), `/api/clusters/${id}/v1/definitions/job/long`)
      return text.includes('45 3 1 1 *') && text
    }, 'the job is saved')
    assert.match(stored, /"id":\s*7205759403792793601\b/)
    assert.equal((await api('definitions/job/long', { method: 'DELETE', headers: { 'If-Match': `"${JSON.parse(stored).version}"` } })).status, 200)
  })
}

async function lists(kit) {
  const { page, step, look, at, api } = kit
  await step('the lists of jobs and of runs have it', async () => {
    for (const tab of ['All jobs', 'Runs']) {
      await at('/jobs')
      await page.getByRole('tab', { name: tab }).click()
      await page.locator('.tr.body').getByRole('link', { name: 'nightly' }).first().waitFor()
      assert.deepEqual(await kit.cut(), [], 'no head is cut')
      if (tab !== 'All jobs') continue
      assert.match(await kit.row('nightly').getByRole('link', { name: 'Edit' }).getAttribute('href'), /\/d\/job\/nightly/)
    }
    await look('jobs-runs')
    assert.equal((await api('messages/discard', { method: 'POST', body: { query: { service: 'e2e.nightly' } } })).status, 200)
    const { version } = (await api('definitions/job/nightly')).body
    assert.equal((await api('definitions/job/nightly', { method: 'DELETE', headers: { 'If-Match': `"${version}"` } })).status, 200)
  })
}
