// The queues of an integration's targets: their counts, what holds them, and their failed messages.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import type { ReactNode } from 'react'
import * as api from '../../api/operations'
import { confirmed, may, sees } from '../../api/role'
import type { Cluster, IntegrationSummary, IntegrationTargetQueue } from '../../api/types'
import { href } from '../../shared/router/router'
import { Explained } from '../../shared/ui/Cause'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { notify, notifyFailure } from '../../shared/ui/notice'
import { Panel } from '../../shared/ui/Panel'
import { StatusBadge, type Tone } from '../../shared/ui/Status'
import { number, optionalText, t } from '../../text'
import { FailedInputs } from './FailedInputs'

interface Props {
  cluster: Cluster
  of: IntegrationSummary
}

const tones: Readonly<Record<string, Tone>> = { active: 'ok', paused: 'paused', blocked: 'warning', stopped: 'critical', missing: 'critical' }
const counts = ['waiting', 'delivered', 'rejected'] as const

export function Queues({ cluster, of }: Props): ReactNode {
  const { queues = [] } = of
  if (queues.length === 0) return null
  return (
    <>
      <Panel title={t('integrations.queues')} actions={<CopyCommand cluster={cluster} words={['integrations', 'show', of.name]} />}>
        <p className="quiet">{t('integrations.queues.help')}</p>
        <table className="plain">
          <thead>
            <tr>
              <th>{t('integrations.queues.target')}</th>
              <th>{t('integrations.state')}</th>
              {counts.map((name) => <th key={name} className="right">{t(`integrations.queues.${name}`)}</th>)}
              <th><span className="sr">{t('integrations.actions')}</span></th>
            </tr>
          </thead>
          <tbody>{queues.map((queue) => <Row key={queue.name} cluster={cluster} of={of} queue={queue} />)}</tbody>
        </table>
      </Panel>
      {sees(cluster, 'support') && queues.map(({ name, target, service, rejected }) => (
        <FailedInputs key={name} cluster={cluster} of={{ ...of, service, failed: rejected, unresolved: 0 }} runs={undefined} target={target} />
      ))}
    </>
  )
}

function Row({ cluster, of, queue }: Props & { queue: IntegrationTargetQueue }) {
  const { target, connection, channel, state, cause, reason } = queue
  const queries = useQueryClient()
  const verb = state === 'paused' ? 'resume' : 'pause'
  const control = useMutation({
    mutationFn: (action: typeof verb) => (action === 'pause' ? api.pauseTargetQueue : api.resumeTargetQueue)(cluster.id, { name: of.name, queue: queue.name }, { headers: confirmed(cluster) }),
    onSuccess: (_, action) => notify(t(`integrations.queues.done.${action}`, { target })),
    onError: notifyFailure,
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <tr>
      <td className="integration-text">
        {target}
        <div className="row wrap small">
          <a href={href(['c', cluster.id, 'd', 'outgoing', connection])}>{connection}</a>
          {channel && <a href={href(['c', cluster.id, 'd', 'channel', channel])}>{t('integrations.queues.settings')}</a>}
        </div>
      </td>
      <td>
        <StatusBadge tone={tones[state] ?? 'stopped'} label={optionalText(`integrations.queues.state.${state}`) ?? optionalText(`integrations.state.${state}`) ?? state} />
        <div className="small">{optionalText(`integrations.queues.state.${state}.help`) ?? <Explained cause={cause} text={reason} />}</div>
      </td>
      {counts.map((name) => <td key={name} className="right integration-nowrap">{number(queue[name])}</td>)}
      <td className="right">
        {channel && may(cluster, 'operator') && (
          <Button variant="default" loading={control.isPending} aria-label={t(`integrations.queues.${verb}`, { target })} onClick={() => control.mutate(verb)}>{t(`integrations.${verb}`)}</Button>
        )}
      </td>
    </tr>
  )
}
