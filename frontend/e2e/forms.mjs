// Creates, edits and saves every kind and type through its form, and replaces each secret.
// The cases come from the server's schemas (samples.mjs). They run on a cluster of their own.
// The short form skips a type if earlier types of its kind have used all of its secrets and input controls.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { formDriver } from './formdriver.mjs'
import { patience } from './kit.mjs'
import { entriesOf, fieldsOf, marker, samplesOf, specOf, valuesOf } from './samples.mjs'

const anySecret = new RegExp(`${marker}-|PRIVATE KEY`)
const code = "import { service } from '@signalbox/sdk'\nexport const sample = service({ name: 'service', handle: () => null })\n"

/** The settings that the app adds to new definitions. */
const proposed = {
  'outgoing.modbus': { modbus: { response_timeout: '1s' } },
}

export default async function forms(kit) {
  const partner = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(partner, 'listening')
  const rounds = [1, 2].map((round) => valuesOf(round, `127.0.0.1:${partner.address().port}`))
  const up = await kit.cluster({ demo: false })
  try {
    await kit.on(await kit.add(up, 'Forms'), async () => {
      await succeeds(kit, 'deploy', { method: 'POST', body: { packages: [{ name: 'forms', files: { 'main.ts': { text: code } } }] } })
      const driver = await formDriver(kit.page, patience)
      for (const kind of (await succeeds(kit, 'kinds')).items) await everyType(kit, driver, kind, rounds)
      await releasedDrafts(kit)
    })
  } finally {
    partner.close()
    await up.stop()
  }
}

async function succeeds({ api }, path, init) {
  const { status, body } = await api(path, init)
  assert.ok(status < 300, `${path}: ${JSON.stringify(body)}`)
  return body
}

/** Returns what distinguishes the input of an entry: a secret's place, or the control that its schema selects. */
const controlOf = (one) => (one.secret ? one.pointer : JSON.stringify([one.type, one.items?.type, !!one.enum, !!one['x-ref'], !!one['x-multiline'], !!one['x-one-of'], one.pointer.split('/').length]))

async function everyType(kit, driver, kind, [first, second]) {
  const missed = new Set(fieldsOf(kind.schema).filter((one) => one.secret).map((one) => one.pointer))
  const used = new Set()
  for (const sample of samplesOf(kind)) {
    const [before, after] = [entriesOf(sample, first), entriesOf(sample, second)]
    if (kit.short && used.size > 0 && before.every((one) => used.has(controlOf(one)))) {
      if (kind.name === 'outgoing') await succeeds(kit, 'definitions/outgoing', { method: 'POST', body: { name: sample.name, spec: specOf(before) } }) // later samples refer to it
      continue
    }
    for (const one of before) used.add(controlOf(one))
    await kit.step(`${sample.name} is created and edited in its form`, async () => {
      const { name } = sample
      const hash = `#/c/${kit.id}/d/${kind.name}/${name}?tab=form`
      let base = structuredClone(proposed[name] ?? {})
      if (kind.fixed) base = (await succeeds(kit, `definitions/${kind.name}/${name}`)).spec // code has created it
      else {
        await submit(kit, driver, { hash: `#/c/${kit.id}/new/${kind.name}`, name, entries: before, next: hash })
        await checkStored(kit, sample, specOf(before, base))
      }
      const changed = after.filter((one, i) => kind.fixed || JSON.stringify(one.value) !== JSON.stringify(before[i].value))
      await submit(kit, driver, { hash, entries: changed }, name === 'notifier.webhook')
      const { version } = await checkStored(kit, sample, specOf(after, base))
      for (const one of changed) missed.delete(one.pointer)
      // A cluster has at most one definition of some kinds. Later samples refer only to connections.
      if (kind.name !== 'outgoing' && !kind.fixed) await succeeds(kit, `definitions/${kind.name}/${name}`, { method: 'DELETE', headers: { 'If-Match': `"${version}"` } })
    })
  }
  assert.deepEqual([...missed], [], `secrets of ${kind.name} that no sample has replaced`)
}

async function submit(kit, driver, form, looked = false) {
  const { inputs, storage } = await driver.enter(form)
  assert.equal(inputs.length, form.entries.filter((one) => one.secret).length)
  for (const { pointer, value, before, after } of inputs) {
    assert.deepEqual({ pointer, before, after }, { pointer, before: { value: '', focused: true, masked: true }, after: { value, focused: true, masked: true } })
  }
  if (looked) await kit.look('form-secrets')
  const { draft, review, openInputs } = await driver.save(form.next)
  if (form.entries.some((one) => one.free)) assert.match(draft, /Round \d/, 'the edit is stored as a draft')
  for (const stored of [...storage, draft]) assert.doesNotMatch(stored, anySecret, 'no secret is stored in the browser')
  assert.doesNotMatch(review, anySecret, 'the review shows no secret')
  assert.equal(openInputs, 0, 'saving closes the inputs of secrets')
}

/** The server decrypts to compare, so an empty plan proves that each secret is stored as it was typed. */
async function checkStored(kit, { kind, name }, spec) {
  const stored = await succeeds(kit, `definitions/${kind.name}/${name}`)
  assert.doesNotMatch(JSON.stringify(stored), anySecret, 'secrets are encrypted')
  const plan = await succeeds(kit, 'plan', { method: 'POST', body: { documents: [{ name: 'want.json', text: JSON.stringify({ kind: kind.name, name, spec }) }] } })
  assert.deepEqual(plan.changes, [], 'the stored definition is the one that was entered')
  return stored
}

async function releasedDrafts({ page, step, heading, at }) {
  await step('drafts in which an earlier release stored a secret are removed at startup', async () => {
    const base = { username: 'ann', password: { ref: 'sealed:o1.key.AAAA' } }
    const drafts = { 'other/security/unsafe': { password: { ref: `sealed:${marker}-1` } }, 'other/security/safe': { username: 'bob' } }
    await at('')
    await page.evaluate((all) => {
      for (const [key, draft] of all) localStorage.setItem(`signalbox.draft.${key}`, JSON.stringify(draft))
    }, Object.entries(drafts).map(([key, change]) => [key, { spec: { ...base, ...change }, base, version: 1, at: '' }]))
    await page.reload()
    await heading('Forms')
    assert.deepEqual(await page.evaluate(() => Object.keys(localStorage).filter((one) => one.includes('draft.other/'))), ['signalbox.draft.other/security/safe'])
  })
}
