import { afterEach, expect, it, vi } from 'vitest'
import { read } from './queries'

afterEach(() => { vi.unstubAllGlobals() })

it('filters by service on a cluster whose release rejects that filter', async () => {
  const items = ['orders', 'orders.create'].map((service) => ({ message: `by ${service}`, fields: { service } }))
  vi.stubGlobal('fetch', (url: string) => Promise.resolve(url.includes('service=')
    ? Response.json({ status: 400, title: 'Bad Request', code: 'bad_request' }, { status: 400 })
    : Response.json({ items: url.includes('q=orders') ? items : [] })))
  expect((await read({ id: 'old' }, { service: 'orders' }, {})).items.map((line) => line.message)).toEqual(['by orders'])
})
