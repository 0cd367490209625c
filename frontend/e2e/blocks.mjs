// The builder's blocks that have a state: remembered keys, mirrors, responses and queues, each checked at its target.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer as httpServer } from 'node:http'
import { connect, createServer } from 'node:net'
import { json } from 'node:stream/consumers'
import { builderDriver } from './builderdriver.mjs'
import { dataDriver } from './datadriver.mjs'
import { until } from './kit.mjs'

async function listen(server) {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return server.address().port
}

export default async function blocks(kit) {
  const up = await kit.cluster({ demo: false })
  const received = []
  const server = httpServer((request, response) => void json(request).then((body) => {
    received.push({ url: request.url, body })
    return response.setHeader('Content-Type', 'application/json').end(JSON.stringify({ id: `id-${body.Company}` }))
  }, () => response.end())) // a connection's health check has no body
  const url = `http://127.0.0.1:${await listen(server)}`
  const id = await kit.add(up, 'Blocks')
  /** Waits for a number of further requests, and returns them. */
  const requests = (count) => until(() => received.length >= count && received.splice(0), `${count} requests`)
  const env = { ...kit, ...builderDriver(kit), ...dataDriver(kit, up), id, requests }
  try {
    await kit.on(id, async () => {
      const partner = { kind: 'outgoing', name: 'partner', spec: { url, allow: ['127.0.0.1'] } }
      await env.post('apply', { documents: [{ name: 'e2e.json', text: JSON.stringify(partner) }] })
      await env.deployTools()
      for (const scenario of [gallery, onlyChanges, mirror, outdated, accountAndContact, hl7Feed]) await scenario(env)
    })
  } finally {
    server.closeAllConnections()
    server.close()
    await kit.home()
    await kit.app(`clusters/${id}`, { method: 'DELETE' })
    await up.stop()
  }
}

async function gallery({ page, step, look, at }) {
  await step('the gallery is searched, and offers an empty start if nothing matches', async () => {
    const search = page.getByRole('searchbox', { name: 'Search', exact: true })
    const titles = () => page.locator('.builder-job strong').allTextContents()
    await at('/guide')
    await page.getByRole('heading', { name: 'Most common' }).waitFor()
    await look('builder-gallery')
    await search.fill('hl7')
    assert.deepEqual(await titles(), ['Save embedded documents', 'Store HL7 messages', 'Route HL7 messages'])
    await search.fill('fax')
    assert.deepEqual(await titles(), ['Start from scratch'])
    await search.clear()
  })
}

async function onlyChanges({ page, step, look, at, start, upload, part, select, fill, counts, create, drop, requests, button, dialog }) {
  const list = (day, price) => `SKU,Price,Exported\nLAMP,29.00,day ${day}\nDIM,${price},day ${day}\n`
  const delivered = async (day, price, count) => {
    drop('prices-in', `${day}.csv`, list(day, price))
    await page.getByRole('row', { name: `${day}.csv` }).getByText('Completed').waitFor()
    return (await requests(count)).map(({ body }) => `${body.SKU} ${body.Price}`).sort()
  }
  await step('only changed records reach the API, and the record of a forgotten key', async () => {
    await start('Send only what changed', 'prices')
    await upload('prices.csv', list(1, '62.50'))
    await part('HTTP API')
    await select('Connection', 'partner')
    await fill('Path below the URL', '/prices')
    await part('Only changes')
    await select('Fields to compare', 'Price')
    await counts(2, 2, 0, 0)
    await look('builder-changed')
    await create('prices')
    drop('prices-in', '1.csv', list(1, '62.50'))
    assert.equal((await requests(2)).length, 2)
    await at('/integrations/prices')
    await page.getByText('2 keys are remembered').waitFor()
    assert.deepEqual(await delivered(2, '60.25', 1), ['DIM 60.25'])
    await button('Forget one key').click()
    await fill('SKU', 'LAMP', dialog)
    await look('integration-forget')
    await button('Forget').click()
    await page.getByText('1 key is remembered').waitFor()
    assert.deepEqual(await delivered(3, '60.25', 1), ['LAMP 29'])
    await look('integration-memory')
  })
}

const catalog = (...lines) => ['SKU,Price', ...lines, ''].join('\n')
const stored = 'SELECT SKU, Price FROM catalog ORDER BY SKU'

async function mirror({ page, step, look, at, api, start, fill, part, select, counts, create, drop, rows, button, dialog }) {
  await step('a mirror asks under To do before it removes most of its rows', async () => {
    await start('Mirror a file into a table', 'catalog')
    await button('Paste text').click()
    await fill('Sample text', catalog('A,1', 'B,2', 'C,3'))
    await page.locator('.builder-records').first().waitFor()
    await part('SQL table')
    await select('Key columns', 'SKU')
    await counts(3, 3, 0, 0)
    await look('builder-mirror')
    await create('catalog')
    await button('Run with the sample').click()
    await button('Send').click()
    await dialog.getByText('3 read, 3 written').waitFor()
    await button('Done').click()
    await rows('catalog.db', stored, 3)
    drop('catalog-in', '2.csv', catalog('A,4'))
    await until(async () => (await api('todo')).body.items.some((one) => one.kind === 'removal'), 'the question')
    await at('/integrations/catalog')
    await page.getByRole('row', { name: /2.csv.*The input lacks 2 of the 3 rows/ }).getByRole('link', { name: 'Decide' }).click()
    await page.getByText('2.csv lacks 2 of the 3 rows of the table catalog.').waitFor()
    assert.deepEqual(await rows('catalog.db', stored), ['A|4', 'B|2', 'C|3'])
    await look('todo-removal')
    await button('Remove rows…').click()
    await dialog.getByRole('button', { name: 'Remove rows' }).click()
    await page.locator('[data-kind="removal"]').waitFor({ state: 'detached' })
    await at('/integrations/catalog')
    await page.getByText('2 rows removed').waitFor()
    assert.deepEqual(await rows('catalog.db', stored), ['A|4'])
  })
}

async function outdated({ page, step, look, at, api, fill, drop, rows, button, dialog }) {
  await step('a correction that would overwrite a newer value is held back until it is confirmed', async () => {
    drop('catalog-in', '3.csv', catalog('A,on request', 'B,5'))
    await until(async () => (await api('integrations/catalog')).body.unresolved === 1, 'the rejection')
    drop('catalog-in', '4.csv', catalog('A,7', 'B,5'))
    await rows('catalog.db', 'SELECT SKU FROM catalog WHERE Price = 7')
    await at('/integrations/catalog')
    await page.getByText('Later input has written its key.').waitFor()
    await button('Correct').click()
    await fill('Price', '6', dialog)
    await dialog.getByRole('button', { name: 'Resend' }).click()
    await dialog.getByText('1 record was held back, because later input has written or removed its key.').waitFor()
    assert.deepEqual(await rows('catalog.db', stored), ['A|7', 'B|5'])
    await look('resend-held')
    await button('Send anyway').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    assert.deepEqual(await rows('catalog.db', stored), ['A|6', 'B|5'])
  })
}

async function accountAndContact({ step, look, start, upload, part, select, counts, create, drop, requests }) {
  await step('a contact is created under the ID from the response for its account', async () => {
    const people = 'Company,Contact\nAcme,Ada\nBolt,Bob\n'
    await start('Create an account, then its contact', 'crm')
    await upload('people.csv', people)
    for (const i of [1, 0]) {
      await part('HTTP API', i)
      await select('Connection', 'partner')
    }
    await counts(2, 2, 0, 0)
    await look('builder-response')
    await create('crm')
    drop('crm-in', 'people.csv', people)
    const sent = (await requests(4)).map(({ url, body }) => `${url} ${body.Contact}`)
    assert.deepEqual(sent.sort(), ['/accounts Ada', '/accounts Bob', '/accounts/id-Acme/contacts Ada', '/accounts/id-Bolt/contacts Bob'])
  })
}

const admission = (to) => `MSH|^~\\&|HIS|CLINIC|${to}|CLINIC|20270301083000||ADT^A01|1001|P|2.5\rPID|1||P-4711||Sample^Alex||19800214\r`
const framed = (message) => `\v${message}\x1c\r`

/** An MLLP server that accepts every message, except those of the patient UNKNOWN. */
async function hl7Receiver() {
  const messages = []
  const server = createServer((socket) => {
    let buffered = ''
    socket.on('error', () => socket.destroy()).on('data', (data) => {
      buffered += data
      if (!buffered.endsWith('\x1c\r')) return
      messages.push(buffered.slice(1, -2))
      const result = buffered.includes('UNKNOWN') ? 'AE|1001|No such patient' : 'AA|1001'
      buffered = ''
      socket.write(framed(`MSH|^~\\&|||||20270301083001||ACK|1|P|2.5\rMSA|${result}\r`))
    })
  })
  return { server, messages, port: await listen(server) }
}

async function send(port, message) {
  const socket = connect(port, '127.0.0.1')
  socket.write(framed(message))
  const [reply] = await once(socket, 'data').catch(() => [])
  socket.destroy()
  return reply?.toString()
}

async function hl7Feed(env) {
  const { page, step, look, at, start, upload, part, fill, select, group, create, button } = env
  const [lab, billing, source] = await Promise.all([hl7Receiver(), hl7Receiver(), hl7Receiver()])
  await once(source.server.close(), 'close') // only its free port is needed
  await step('an HL7 feed is previewed with the field that changes for one receiver', async () => {
    await start('Route HL7 messages', 'adt')
    await page.locator('[data-input="/tcp/listen"]').fill(`127.0.0.1:${source.port}`)
    await upload('admission.hl7', admission('SIGNALBOX'))
    for (const [i, { port }] of [[1, billing], [0, lab]]) {
      await part('HL7 receiver', i)
      await fill('Host', '127.0.0.1')
      await fill('Port', String(port))
      await fill('Allowed private networks', '127.0.0.1')
    }
    await select('If the receiver rejects a message', 'Stop this receiver')
    await fill('Field to change, such as MSH-5', 'MSH-5')
    await page.keyboard.press('Enter')
    await fill('Constant', 'LAB', group('MSH-5'))
    await group('Results').getByRole('row', { name: 'MSH-5 Receiving application SIGNALBOX LAB' }).waitFor()
    await look('builder-hl7')
    await create('adt')
  })
  await step('a paused receiver gets its message later, and does not delay the other', async () => {
    await at('/integrations/adt')
    await button('Pause delivery to receiver2').click()
    await button('Resume delivery to receiver2').waitFor()
    assert.match(await until(() => send(source.port, admission('SIGNALBOX')), 'the source listens'), /MSA\|AA\|1001/)
    assert.equal(await until(() => lab.messages[0]), admission('LAB'))
    await page.getByRole('row', { name: /^receiver2 .* 1 0 0/ }).waitFor()
    assert.deepEqual(billing.messages, [])
    await look('integration-queues')
    await button('Resume delivery to receiver2').click()
    assert.equal(await until(() => billing.messages[0]), admission('SIGNALBOX'))
  })
  await hl7Correction(env, source, lab)
  for (const { server } of [lab, billing]) server.close()
}

async function hl7Correction({ page, step, look, id, dialog, button }, source, lab) {
  const of = (patient, to = 'LAB') => admission(to).replace('P-4711', patient)
  await step('a rejected HL7 message is corrected, and its stopped receiver continues in order', async () => {
    for (const patient of ['UNKNOWN', 'P-2']) await send(source.port, of(patient, 'SIGNALBOX'))
    await page.getByRole('row', { name: /^receiver .*Stopped/ }).waitFor()
    await page.getByText('The receiver rejected the message with AE: No such patient.').first().waitFor()
    await page.evaluate((to) => { location.hash = to }, `#/todo?cluster=${id.slice(0, 16)}`)
    await page.locator('.todo-card', { hasText: 'adt → receiver: 1 failed message' }).getByRole('button', { name: 'Correct…' }).click()
    const input = dialog.getByLabel('Corrected input')
    await input.fill((await input.inputValue()).replace('UNKNOWN', 'P-1'))
    await look('correct-hl7')
    await button('Resend corrected message').click()
    await page.getByText('The corrected message succeeded.').waitFor()
    await until(() => lab.messages.length >= 4, 'the waiting message')
    assert.deepEqual(lab.messages.slice(1), [of('UNKNOWN'), of('P-1'), of('P-2')])
  })
}
