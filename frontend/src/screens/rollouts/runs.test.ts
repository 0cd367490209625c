import { QueryClient } from '@tanstack/react-query'
import { expect, it, onTestFinished, vi } from 'vitest'
import * as files from '../../api/files'
import { currentRuns } from '../../api/rolloutRuns'
import type { Rollout, ShellInfo } from '../../api/types'
import { eventually } from '../../testkit'
import { startRun } from './runs'

it('has the window announce a rollout that waits, unless the user paused it', async () => {
  const asked: string[] = []
  const shell = vi.spyOn(files, 'shellInfo').mockResolvedValue({} as ShellInfo)
  vi.stubGlobal('fetch', (path: string) => {
    asked.push(path.replace(/^.*api\//, ''))
    return Promise.resolve(new Response(null, { status: 204 }))
  })
  onTestFinished(() => {
    shell.mockRestore()
    vi.unstubAllGlobals()
  })
  for (const [id, state] of [['finished', 'done'], ['paused', 'observing'], ['waiting', 'unverified']] as const) {
    const rollout: Rollout = { id, version: 1, created: '', name: id, observe_seconds: 0, targets: [{ cluster: 'north', name: 'North', wave: 1, state }] }
    startRun(rollout, new QueryClient(), async () => { if (id === 'paused') currentRuns().get(id)?.abort() })
  }
  await eventually(() => expect(asked).toEqual(['shell/waiting-rollouts/waiting']))
})
