import { afterEach, expect, test, vi } from 'vitest'
import * as files from '../../api/files'
import type { ShellInfo } from '../../api/types'
import { chooseBinaries } from './binaries'

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  vi.unstubAllGlobals()
})

test('an upload from the window reports its percentage until it ends', async () => {
  vi.spyOn(files, 'shellInfo').mockResolvedValue({ dialogs: true } as ShellInfo)
  const json = (body: unknown) => new Response(JSON.stringify(body), { headers: { 'Content-Type': 'application/json' } })
  let finish = () => {}
  const uploaded = new Promise((resolve) => { finish = () => resolve(json({ items: [{ sha256: 'abc' }] })) })
  vi.stubGlobal('fetch', (path: string) => {
    if (path.endsWith('choose-binaries')) return Promise.resolve(json({ items: [{ id: 'f', name: 'signalbox' }] }))
    if (path.endsWith('upload-progress')) return Promise.resolve(json({ sent: 50, size: 200 }))
    return uploaded
  })
  const [binary] = await chooseBinaries()
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  const sent = vi.fn()
  const upload = binary?.upload('site', sent)
  await vi.waitFor(() => {
    vi.advanceTimersByTime(1_000)
    expect(sent).toHaveBeenCalledWith(25)
  }, 60_000)
  finish()
  expect(await upload).toEqual({ sha256: 'abc' })
  expect(vi.getTimerCount()).toBe(0)
})
