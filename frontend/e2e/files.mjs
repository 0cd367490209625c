// The overview shows a file while a channel processes it in batches.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'

const code = `import { service } from "@signalbox/sdk";
export const drop = service({ name: "e2e.drop", handle: (ctx) =>
  ctx.conn.file("e2e-inbox").write({ path: "price-list.jsonl", text: ("[" + "0,".repeat(200) + "0]\\n").repeat(4000) }) });
export const load = service({ name: "e2e.load", timeout: "5m", handle(ctx) {
  if (ctx.message.batch.index === 12) ctx.conn.http("e2e-gate").get("/");
} });
`

const definitions = (port) => [
  { kind: 'outgoing', name: 'e2e-inbox', spec: { type: 'folder', folder: { root: 'e2e-inbox' } } },
  { kind: 'outgoing', name: 'e2e-gate', spec: { type: 'http', url: `http://127.0.0.1:${port}`, allow: ['127.0.0.1'], timeout: '5m', ping_every: '0s' } },
  { kind: 'channel', name: 'e2e-prices', spec: { transport: 'file', connection: 'e2e-inbox', service: 'e2e.load', timeout: '5m', file: { batch: 100, settle: '0s', every: '200ms' } } },
]

export default async function files({ page, step, look, at, api, row }) {
  const waiting = []
  const gate = createServer((_, response) => waiting.push(response)).listen(0, '127.0.0.1').unref()
  await once(gate, 'listening')
  const succeeds = async (path, init) => assert.equal((await api(path, init)).status, 200, path)
  const made = definitions(gate.address().port)
  await step('a file in progress is listed with its records', async () => {
    await succeeds('deploy', { method: 'POST', body: { packages: [{ name: 'e2e-files', files: { 'main.ts': { text: code } } }] } })
    await succeeds('apply', { method: 'POST', body: { documents: [{ name: 'files.json', text: JSON.stringify(made) }] } })
    await succeeds('services/e2e.drop/invoke', { method: 'POST', body: {} })
    await at('/')
    await row(/price-list\.jsonl e2e-prices .* \d+% 1,200 0/).waitFor()
    await look('overview-files')
  })
  await step('it disappears when the file is done', async () => {
    gate.on('request', (_, response) => response.end())
    for (const response of waiting) response.end()
    await page.getByRole('heading', { name: 'Files in progress' }).waitFor({ state: 'hidden' })
    const [inbox, partner, channel] = made
    const services = ['e2e.drop', 'e2e.load'].map((name) => ({ kind: 'service', name })) // without their connections, they would be problems
    for (const { kind, name } of [channel, ...services, inbox, partner]) await succeeds(`definitions/${kind}/${name}`, { method: 'DELETE', headers: { 'If-Match': '"1"' } })
    await page.getByText('All definitions are active').waitFor()
  })
  gate.close()
}
