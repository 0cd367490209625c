// Delivers files to a node, and reads what its integrations have stored.
import assert from 'node:assert/strict'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from './kit.mjs'

const tools = `import { blobs, service, xlsx } from '@signalbox/sdk'
export const query = service({ name: 'e2e.query', handle: (ctx, { connection, sql }: any) => ctx.conn.sql(connection).query(sql) })
export const book = service({ name: 'e2e.book', handle: (_ctx, rows: any) => blobs.base64(xlsx.format(rows)) })`

export function dataDriver({ api }, up) {
  const post = async (path, body) => {
    const response = await api(path, { method: 'POST', body })
    assert.ok(response.status < 300, `${path}: ${JSON.stringify(response.body)}`)
    return response.body
  }
  return {
    post,
    /** Deploys the services e2e.query, which `rows` needs, and e2e.book. */
    deployTools: () => post('deploy', { packages: [{ name: 'e2e', files: { 'tools.ts': { text: tools } } }] }),
    source: async (service) => (await api(`services/${service}/source`)).body.files,
    /** The rows of a query, once it has that many. */
    rows: (connection, sql, count = 1) => until(async () => {
      const { body } = await api('services/e2e.query/invoke', { method: 'POST', body: { connection, sql } })
      return body.length >= count && body.map((row) => Object.values(row).join('|'))
    }, sql),
    drop(folder, name, content) {
      mkdirSync(join(up.dir, 'files', folder), { recursive: true })
      writeFileSync(join(up.dir, 'next'), content)
      renameSync(join(up.dir, 'next'), join(up.dir, 'files', folder, name))
    },
    /** The content of the files in a folder, once it has that many. */
    files: (folder, count) => until(() => {
      const path = join(up.dir, 'files', folder)
      const names = existsSync(path) ? readdirSync(path).filter((name) => /^\w.*\.(csv|json|txt)$/.test(name)).sort() : []
      return names.length >= count && names.map((name) => readFileSync(join(path, name), 'utf8'))
    }, `${folder} has ${count} files`),
  }
}
