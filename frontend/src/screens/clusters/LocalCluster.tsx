// The cluster that the app runs on this computer: create, open, stop, restart and reset it.
import { Button } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { call } from '../../api/http'
import { confirmed } from '../../api/role'
import type { Cluster, LocalCluster as Local, StartLocal } from '../../api/types'
import { go, href } from '../../shared/router/router'
import { Confirm } from '../../shared/ui/Confirm'
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'

const queryKey = ['local']
const routes = { demo: 'start', start: 'start', stop: 'stop', restart: 'restart', reset: 'reset' } as const
type Action = keyof typeof routes

function useChange(cluster: Cluster | undefined) {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (action: Action) => call<Local>('local/' + routes[action], {
      method: 'POST', body: { demo: action === 'demo' } satisfies StartLocal, headers: cluster && action === 'reset' ? confirmed(cluster) : {},
    }),
    onSettled: () => Promise.all([queries.invalidateQueries({ queryKey }), queries.invalidateQueries({ queryKey: ['clusters'] })]),
  })
}

function summary(local: Local): string {
  if (!local.available) return t('local.unavailable')
  if (!local.exists) return t('local.help')
  return local.running ? t('local.running', { url: local.traffic ?? '' }) : t('local.stopped')
}

export function LocalCluster({ clusters }: { clusters: Cluster[] }) {
  const state = useQuery({ queryKey, queryFn: ({ signal }) => call<Local>('local', { signal }), refetchInterval: 5_000 })
  const local = state.data
  const cluster = clusters.find((one) => one.id === local?.cluster)
  const change = useChange(cluster)
  const [resetting, setResetting] = useState(false)
  if (!local) return state.isError && <Failed error={state.error} retry={() => void state.refetch()} />
  const pending = change.isPending ? change.variables : undefined
  const run = (action: Action) => change.mutate(action, {
    onSuccess: (next) => { if (routes[action] === 'start' && next.cluster) go(href(['c', next.cluster])) },
  })
  const button = (action: Action, label: string, variant = 'default') => (
    <Button variant={variant} loading={pending === action} disabled={change.isPending && pending !== action} onClick={() => run(action)}>{label}</Button>
  )
  return (
    <section className="panel" aria-label={t('local.title')}>
      <div className="row wrap">
        <div className="grow">
          <strong>{t('local.title')}</strong>
          <div className="quiet" role="status">{pending ? t(`local.pending.${routes[pending]}`) : summary(local)}</div>
        </div>
        {local.available && !local.exists && <>{button('demo', t('local.demo'), clusters.length === 0 ? 'filled' : 'default')}{button('start', t('local.empty'))}</>}
        {local.available && local.exists && button('start', local.running ? t('local.open') : t('local.start'))}
        {local.running && <>{button('restart', t('local.restart'))}{button('stop', t('local.stop'))}</>}
        {local.exists && <Button variant="default" disabled={change.isPending} onClick={() => setResetting(true)}>{t('local.reset')}</Button>}
      </div>
      {change.isError && <div className="local-problem"><Failed error={change.error} /></div>}
      {local.problem && <div className="box bad local-problem" role="alert"><strong>{t('local.crashed')}</strong><p>{local.problem}</p></div>}
      {resetting && (
        <Confirm {...(cluster && { cluster })} title={t('local.reset.title')} action={t('local.reset.go')} onClose={() => setResetting(false)} onConfirm={() => { setResetting(false); run('reset') }}>
          <p>{t('local.reset.help', { dir: local.dir })}</p>
        </Confirm>
      )}
    </section>
  )
}
