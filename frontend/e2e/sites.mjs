// Empty clusters that each have their own partner, for promotions and rollouts.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'

/** Responds with its name and the credentials that it received. */
async function partner(name) {
  const server = createServer((request, response) => {
    const login = Buffer.from(request.headers.authorization?.split(' ')[1] ?? '', 'base64').toString()
    response.setHeader('Content-Type', 'application/json').end(JSON.stringify({ name, login, key: request.headers['x-api-key'] }))
  })
  await once(server.listen(0, '127.0.0.1').unref(), 'listening')
  return `http://127.0.0.1:${server.address().port}`
}

export async function site(kit, name, env) {
  let up = await kit.cluster({ demo: false, env })
  const id = await kit.add(up, name)
  const api = async (path, body) => {
    const response = await kit.app(`clusters/${id}/v1/${path}`, body && { method: 'POST', body, headers: { 'X-Confirm': name } })
    assert.ok(response.status < 300, `${path}: ${JSON.stringify(response.body)}`)
    return response.body
  }
  const spec = async (key) => (await api(`definitions/${key}`)).spec
  const put = (all) => api('apply', { documents: Object.entries(all).map(([key, one]) => ({ name: key, text: JSON.stringify({ kind: key.split('/')[0], name: key.split('/')[1], spec: one }) })) })
  const write = async (key, suffix, init) => {
    const { version } = await api(`definitions/${key}`)
    const response = await kit.app(`clusters/${id}/v1/definitions/${key}${suffix}`, { ...init, headers: { 'If-Match': `"${version}"`, 'X-Confirm': name } })
    assert.ok(response.status < 300, `${key}: ${JSON.stringify(response.body)}`)
  }
  return {
    get up() { return up },
    name, id, api, spec, put, url: await partner(name),
    patch: async (key, change) => put({ [key]: { ...await spec(key), ...change } }),
    deploy: (pack, text, reason) => api('deploy', { reason, packages: [{ name: pack, files: { 'main.ts': { text } } }] }),
    rename: (key, to) => write(key, '/rename', { method: 'POST', body: { name: to } }),
    remove: (key) => write(key, '', { method: 'DELETE' }),
    names: async (kind) => (await api('state')).definitions.filter((one) => one.kind === kind).map((one) => one.name),
    async protect() {
      const { urls, fingerprint } = (await kit.app('clusters')).body.items.find((one) => one.id === id)
      assert.equal((await kit.app(`clusters/${id}`, { method: 'PUT', body: { name, urls, fingerprint, environment: 'production', protected: true } })).status, 200)
    },
    /** Starts the stopped cluster at its previous address. */
    async resume() {
      up = await kit.cluster({ demo: false, env, at: up.dir, port: new URL(up.control).port })
      await kit.until(async () => (await kit.app(`clusters/${id}/v1/status`)).status === 200, `${name} responds`)
    },
    revision: async () => (await api('state')).revision,
    order: async () => (await fetch(`${up.traffic}/orders`, { method: 'POST' })).json(),
  }
}

/** The controls of the review page and of a rollout's page. */
export function reviewPage(page) {
  const planned = () => page.locator('[data-review=ready]:not(:has([data-rehearsal=running]))').waitFor() // a result moves the plan
  return {
    planned,
    item: (id) => page.locator(`[data-item="${id}"]`),
    summary: (state) => page.locator(`[data-rollout=${state}]`).waitFor(),
    enter: (one, id, text) => page.getByRole('region', { name: `Values for ${one.name}` }).getByLabel(id, { exact: true }).fill(text),
    async confirm(action, typed) {
      const button = page.getByRole('button', { name: action })
      await button.waitFor()
      await page.getByLabel(/^Type/).fill(typed)
      await button.click()
    },
  }
}
