// The next runs of the schedule in the form of a job or a backup.
import { type ReactNode, useEffect } from 'react'
import { getAt, isObject } from '../../api/pointer'
import { useKinds } from '../../api/queries'
import type { Cluster, JobPreview } from '../../api/types'
import { t } from '../../text'
import type { Fault } from '../form/check'
import { useForm } from '../form/context'
import { useVariables } from '../form/variables'
import { href } from '../router/router'
import { WarningsOf } from '../ui/Cause'
import { Failed, Shown } from '../ui/states'
import { useSettled } from '../ui/useSettled'
import { isBinding } from '../values/binding'
import { NextCalls } from './NextCalls'
import { useNext, usePreview } from './queries'
import { ownZone } from './zones'

/** The fields on which the times of calls depend. */
const timing = ['cron', 'interval', 'at', 'zone', 'start', 'end', 'repeats', 'enabled', 'gap', 'fold', 'except', 'jitter'] as const

interface Props {
  cluster: Cluster
  /** Undefined while it is being made. */
  name: string | undefined
  /** Says what is wrong with the rule as it stands, for its fields. */
  onFaults: (faults: Fault[]) => void
}

export default function When({ cluster, name, onFaults }: Props) {
  const { spec, readOnly, change } = useForm()
  const has = isObject(spec) ? spec : {}
  const zone = useZone(cluster, has)
  return (
    <section className="when-aid box" aria-label={t('jobs.next')}>
      <div className="row">
        <h2 className="grow">{t('jobs.next')}</h2>
        {name !== undefined && <a className="small" href={href(['c', cluster.id, 'jobs', name])}>{t('jobs.runsOf')}</a>}
      </div>
      {!readOnly && has.zone === undefined && ownZone() !== 'UTC' && (
        <p className="small quiet">{t('jobs.zone.utc')} <button type="button" className="link" onClick={() => change(['zone'], ownZone())}>{t('jobs.zone.own', { zone: ownZone() })}</button></p>
      )}
      {!readOnly && <Preview cluster={cluster} spec={has} zone={zone} count={6} onFaults={onFaults} />}
      {readOnly && name !== undefined && <Stored cluster={cluster} name={name} zone={zone} />}
    </section>
  )
}

/** The same for a backup schedule, which has only a cron expression. */
export function BackupWhen({ cluster, onFaults }: Props): ReactNode {
  const { spec, readOnly } = useForm()
  const has = isObject(spec) ? spec : {}
  const schema = useKinds(cluster.id).data?.find((kind) => kind.name === 'backup')?.schema
  const rule = { cron: has.cron ?? getAt(schema, ['properties', 'cron', 'default']), zone: has.zone }
  const zone = useZone(cluster, has)
  if (readOnly) return null
  return (
    <section className="when-aid box" aria-label={t('jobs.next')}>
      <h2>{t('jobs.next')}</h2>
      <Preview cluster={cluster} spec={rule} zone={zone} count={3} onFaults={onFaults} />
    </section>
  )
}

/** The schedule's time zone, which can be the value of a variable. */
function useZone(cluster: Cluster, spec: Record<string, unknown>): string {
  const variables = useVariables(cluster.id, Object.values(spec).some(isBinding)).data
  const zone = isBinding(spec.zone) ? variables?.get(spec.zone.var) : spec.zone
  return typeof zone === 'string' ? zone : 'UTC'
}

/** For who may not change the job, and so has nothing to try. */
function Stored({ cluster, name, zone }: { cluster: Cluster; name: string; zone: string }) {
  const next = useNext(cluster.id, name, 6)
  return <Shown of={next}>{(calls) => (calls.length === 0 ? <p className="quiet">{t('jobs.next.none')}</p> : <NextCalls calls={calls} zone={zone} />)}</Shown>
}

function Preview({ cluster, spec, zone, count, onFaults }: { cluster: Cluster; spec: Record<string, unknown>; zone: string; count: number; onFaults: (faults: Fault[]) => void }) {
  const asked = useSettled(JSON.stringify(askedOf(spec)), 250)
  const ruled = !!(spec.cron || spec.interval || spec.at)
  const preview = usePreview(cluster.id, JSON.parse(asked), count, ruled)
  const { data } = preview
  const faults = ruled ? faultsOf(data) : []
  const said = JSON.stringify(faults)
  useEffect(() => {
    onFaults(JSON.parse(said) as Fault[])
    return () => onFaults([])
  }, [said, onFaults])
  if (!ruled) return <p className="quiet">{t('jobs.rule.none')}</p>
  if (preview.isError) return <Failed error={preview.error} retry={() => void preview.refetch()} />
  if (!data) return <p className="quiet" role="status">{t('state.loading')}</p>
  return (
    <div aria-live="polite" style={{ opacity: preview.isPlaceholderData ? 0.6 : 1 }}>
      {data.next.length === 0 && <WarningsOf of={data} className="warn-text" />}
      {faults.length > 0
        ? <p className="bad-text">{t('jobs.rule.faulty')}</p>
        : data.next.length === 0
          ? <p className="warn-text">{t(spec.enabled === false ? 'jobs.next.disabled' : 'jobs.next.none')}</p>
          : <NextCalls calls={data.next} zone={zone} />}
    </div>
  )
}

/** What the times depend on. The service may still be missing: that is said when the job is saved. */
const askedOf = (spec: Record<string, unknown>) => ({ service: 'signalbox.echo', ...Object.fromEntries(timing.flatMap((name) => (spec[name] === undefined ? [] : [[name, spec[name]]]))) })

const faultsOf = (data: JobPreview | undefined): Fault[] => (data?.faults ?? []).map(({ pointer, message, cause }) => ({ pointer, message, cause }))
