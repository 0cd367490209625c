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
  return {
    get up() { return up },
    name, id, api, spec, put, url: await partner(name),
    patch: async (key, change) => put({ [key]: { ...await spec(key), ...change } }),
    deploy: (pack, text) => api('deploy', { packages: [{ name: pack, files: { 'main.ts': { text } } }] }),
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
