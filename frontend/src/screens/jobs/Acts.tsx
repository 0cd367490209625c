// What is done to jobs, each asked for first: run now, pause, make up for a time, end a run.
import { Select, Textarea, TextInput } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { readJSON, writeJSON } from '../../api/json'
import { getAt } from '../../api/pointer'
import { useDefinition } from '../../api/queries'
import type { Cluster, Job, Run } from '../../api/types'
import { NextCalls } from '../../shared/jobs/NextCalls'
import { instantOf, wallTime } from '../../shared/jobs/zones'
import { go, href } from '../../shared/router/router'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { notify } from '../../shared/ui/notice'
import { Failed } from '../../shared/ui/states'
import { TimeInput } from '../../shared/ui/TimeInput'
import { useSettled } from '../../shared/ui/useSettled'
import { t } from '../../text'
import { backfill, cancelRun, pause, runJob } from './queries'

/** What is asked for; a pause without a name is one of all jobs. */
export type Wanted = { act: 'run'; job: Job } | { act: 'backfill'; job: Job } | { act: 'pause'; name?: string } | { act: 'cancel'; run: Run }
export type Ask = (wanted: Wanted) => void

/** ask opens the question before an act; dialog is that question, to be drawn. */
export function useJobActs(cluster: Cluster): { ask: Ask; dialog: ReactNode } {
  const [wanted, setWanted] = useState<Wanted>()
  return { ask: setWanted, dialog: wanted && <Question cluster={cluster} wanted={wanted} onClose={() => setWanted(undefined)} /> }
}

function Question({ wanted, ...rest }: { cluster: Cluster; wanted: Wanted; onClose: () => void }) {
  if (wanted.act === 'run') return <RunNow job={wanted.job} {...rest} />
  if (wanted.act === 'backfill') return <Backfilling job={wanted.job} {...rest} />
  if (wanted.act === 'pause') return <Pausing name={wanted.name} {...rest} />
  return <Cancelling run={wanted.run} {...rest} />
}

/** An act that closes its dialog and has all of the jobs read anew. */
function useAct<T>(cluster: Cluster, act: () => Promise<T>, done: (result: T) => void) {
  const queries = useQueryClient()
  return useMutation({
    mutationFn: act,
    onSuccess: (result) => {
      done(result)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
    },
  })
}

interface Of {
  cluster: Cluster
  job: Job
  onClose: () => void
}

function RunNow({ cluster, job, onClose }: Of) {
  const definition = useDefinition(cluster.id, 'job', job.job)
  const own = getAt(definition.data?.spec, ['payload'])
  const [typed, setTyped] = useState<string>()
  const text = typed ?? (own === undefined ? '' : writeJSON(own, 2))
  const payload = parsed(text)
  const changed = typed !== undefined && !('fault' in payload) && writeJSON(payload.value) !== writeJSON(own)
  const act = useAct(cluster, () => runJob(cluster, job.job, changed && !('fault' in payload) ? { payload: payload.value } : {}), (run) => {
    go(href(['c', cluster.id, 'jobs', job.job], { run: run.id }))
    onClose()
  })
  return (
    <Confirm
      title={t('jobs.runTitle', { name: job.job })} action={t('jobs.runNow')} calm busy={act.isPending} ready={!('fault' in payload)} onConfirm={() => act.mutate()} onClose={onClose}
      aside={<CopyCommand cluster={cluster} words={['job', 'run', job.job, ...(changed ? ['-d', text] : [])]} />}
    >
      <p>{t('jobs.run.help', { service: job.service })}</p>
      <Textarea
        label={t('jobs.payload')} description={t('jobs.payload.help')} value={text} minRows={3} maxRows={14} styles={{ input: { fontFamily: 'var(--sb-mono)' } }} data-autofocus
        error={'fault' in payload && payload.fault} onChange={(event) => setTyped(event.currentTarget.value)}
      />
      {act.isError && <Failed error={act.error} />}
    </Confirm>
  )
}

/** The value of a text; nothing when it is empty. */
function parsed(text: string): { value: unknown } | { fault: string } {
  try {
    return { value: text.trim() === '' ? undefined : readJSON(text) }
  } catch (error) {
    return { fault: error instanceof Error ? error.message : String(error) }
  }
}

/** Hours that are offered. */
const lengths: Readonly<Record<string, number>> = { '1h': 1, '4h': 4, '24h': 24 }

function Pausing({ cluster, name, onClose }: { cluster: Cluster; name: string | undefined; onClose: () => void }) {
  const [how, setHow] = useState('open')
  const [at, setAt] = useState('')
  const [why, setWhy] = useState('')
  const until = () => new Date(how === 'at' ? at : Date.now() + (lengths[how] ?? 0) * 3_600_000).toISOString()
  const act = useAct(cluster, () => pause(cluster, name, { ...(how !== 'open' && { until: until() }), ...(why && { why }) }), onClose)
  const missing = how === 'at' && at === ''
  const words = () => [['job', 'pause', name ?? '--all', ...(missing || how === 'open' ? [] : ['--until', until()]), ...(why ? ['--reason', why] : [])]]
  const choices = [['open', t('jobs.pause.open')], ...Object.entries(lengths).map(([value, n]) => [value, t('jobs.pause.for', { n })]), ['at', t('jobs.pause.at')]]
  return (
    <Confirm
      {...(name === undefined && { cluster })} title={name === undefined ? t('jobs.pauseAll') : t('jobs.pauseTitle', { name })} action={t('jobs.pause')} calm busy={act.isPending} ready={!missing}
      aside={<CopyCommand cluster={cluster} words={words} />} onConfirm={() => act.mutate()} onClose={onClose}
    >
      <p>{t(name === undefined ? 'jobs.pauseAll.help' : 'jobs.pause.help')}</p>
      <div className="row wrap bottom">
        <Select label={t('jobs.pause.until')} w={250} allowDeselect={false} data={choices.map(([value = '', label = '']) => ({ value, label }))} value={how} onChange={(next) => setHow(next ?? 'open')} />
        {how === 'at' && <TimeInput withDate aria-label={t('jobs.pause.at')} value={at} onChange={setAt} />}
      </div>
      <TextInput mt="sm" label={t('save.reason')} value={why} data-autofocus onChange={(event) => setWhy(event.currentTarget.value)} />
      {act.isError && <Failed error={act.error} />}
    </Confirm>
  )
}

function Cancelling({ cluster, run, onClose }: { cluster: Cluster; run: Run; onClose: () => void }) {
  const act = useAct(cluster, () => cancelRun(cluster, run.id), onClose)
  return (
    <Confirm title={t('jobs.cancel')} action={t('jobs.cancel')} busy={act.isPending} onConfirm={() => act.mutate()} onClose={onClose}>
      <p>{t('jobs.cancel.help')}</p>
      {act.isError && <Failed error={act.error} />}
    </Confirm>
  )
}

/** Shows what would be planned before it is. */
function Backfilling({ cluster, job, onClose }: Of) {
  const day = 86_400_000
  const [from, setFrom] = useState(() => wallTime(job.zone, Date.now() - day).slice(0, 11) + '00:00')
  const [to, setTo] = useState(() => wallTime(job.zone, Date.now()))
  const wanted = useSettled(`${from} ${to}`, 300)
  const [start = '', end = ''] = wanted.split(' ')
  const whole = start.length > 15 && end.length > 15 && start < end
  const span = () => ({ from: new Date(instantOf(job.zone, start)).toISOString(), to: new Date(Math.min(instantOf(job.zone, end), Date.now())).toISOString() })
  const plan = useQuery({ queryKey: ['backfill', cluster.id, job.job, wanted], enabled: whole, retry: false, gcTime: 0, queryFn: ({ signal }) => backfill(cluster, job.job, { ...span(), dry_run: true }, signal) })
  const act = useAct(cluster, () => backfill(cluster, job.job, span()), ({ calls }) => {
    notify(t('jobs.backfilled', { n: calls }))
    onClose()
  })
  const ready = whole && wanted === `${from} ${to}` && plan.data !== undefined && plan.data.calls > 0
  return (
    <Confirm
      title={t('jobs.backfillTitle', { name: job.job })} action={ready ? t('jobs.backfill.go', { n: plan.data.calls }) : t('jobs.backfill')} calm busy={act.isPending} ready={ready} size="xl"
      aside={whole && <CopyCommand cluster={cluster} words={() => [['job', 'backfill', job.job, '--from', span().from, '--to', span().to]]} />} onConfirm={() => act.mutate()} onClose={onClose}
    >
      <p>{t('jobs.backfill.help')}</p>
      <div className="row wrap bottom">
        <TimeInput withDate w={230} label={t('jobs.from', { zone: job.zone })} value={from} data-autofocus onChange={setFrom} />
        <TimeInput withDate label={t('filter.to')} value={to} onChange={setTo} />
      </div>
      {!whole && <p className="bad-text" role="status">{t('jobs.backfill.span')}</p>}
      {plan.isError && <Failed error={plan.error} />}
      {whole && plan.data && (
        <div className="planned-calls" role="status">
          <p><strong>{t('jobs.backfill.plan', { n: plan.data.calls })}</strong> {plan.data.before > 0 && t('jobs.backfill.before', { n: plan.data.before })}</p>
          <NextCalls calls={plan.data.first ?? []} zone={job.zone} past />
        </div>
      )}
      {act.isError && <Failed error={act.error} />}
    </Confirm>
  )
}
