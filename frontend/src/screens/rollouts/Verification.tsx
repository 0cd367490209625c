// The result of the gate, and the decision that a cluster without one needs.
import { Button } from '@mantine/core'
import { useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import type { Rollout, RolloutTarget } from '../../api/types'
import { keyOf } from '../../shared/changes/groups'
import { listed } from '../../shared/changes/RollBack'
import { t } from '../../text'
import { resumeWaves } from './runs'

export function Calls({ target: { calls = [] } }: { target: RolloutTarget }): ReactNode {
  const idle = calls.filter((one) => one.result === 'not_verified')
  return calls.length > 0 && (
    <ul className="marks">
      {calls.filter((one) => !idle.includes(one)).map((one) => <li key={keyOf(one)}><code>{keyOf(one)}</code> <span className={one.result === 'failed' ? 'bad' : 'quiet'}>{t('rollout.calls', { ...one.after })}</span></li>)}
      {idle.length > 0 && <li className="quiet">{t('rollout.calls.none', { names: listed(idle.map(keyOf)) })}</li>}
    </ul>
  )
}

export function Unverified({ rollout }: { rollout: Rollout }): ReactNode {
  const queries = useQueryClient()
  const waiting = rollout.targets.filter((one) => one.state === 'unverified')
  const accepted = { ...rollout, targets: rollout.targets.map((one) => (waiting.includes(one) ? { ...one, state: 'done' } : one)) }
  return (
    <div className="box warn row wrap" role="status">
      <span className="grow">{t('rollout.unverified', { names: listed(waiting.map((one) => one.name)) })}</span>
      <Button variant="default" onClick={() => resumeWaves(rollout, queries)}>{t('rollout.verifyAgain')}</Button>
      <Button onClick={() => resumeWaves(accepted, queries)}>{t('rollout.accept')}</Button>
    </div>
  )
}
