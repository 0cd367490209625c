import type { Affected as Names, Cluster } from '../../api/types'
import { t } from '../../text'
import { objectAt } from './action'

/** The channels and jobs that depend on a failing connection. */
export function Affected({ cluster, of }: { cluster: Cluster; of: Names | undefined }) {
  if (!of) return null
  const list = (kind: 'channel' | 'job', names: readonly string[] = []) => names.length > 0 && (
    <>
      <span>{t(`health.affected.${kind}`)}</span>
      {names.map((name) => <a key={name} href={objectAt(cluster.id, kind, name)}>{name}</a>)}
    </>
  )
  return <div className="row wrap small quiet">{list('channel', of.channels)}{list('job', of.jobs)}{!!of.omitted && t('health.more', { n: of.omitted })}</div>
}
