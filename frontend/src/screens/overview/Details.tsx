// Facts about a cluster that are rarely needed, in a fold.
import { hasHistory, inSync } from '../../api/status'
import type { Cluster, Status } from '../../api/types'
import { databaseLabel } from '../../shared/form/choices'
import { FloatingAt, Keepers } from '../../shared/nodes/Keepers'
import { href } from '../../shared/router/router'
import { Explained } from '../../shared/ui/Cause'
import { actorLabel } from '../../shared/ui/recorded'
import { StateBadge } from '../../shared/ui/Status'
import { Ago } from '../../shared/ui/time'
import { bytes, number, t } from '../../text'

export function Details({ cluster, status, at }: { cluster: Cluster; status: Status; at: string }) {
  const { last_change: change, last_backup: backup, odb } = status
  const absent = (text: string) => <span className="quiet">{hasHistory(status) ? text : t('figures.away')}</span>
  return (
    <details className="fold">
      <summary>{t('overview.details')}</summary>
      <dl className="facts">
        <dt>{t('overview.read')}</dt><dd><Ago at={at} /></dd>
        <dt>{t('column.revision')}</dt><dd><a href={href(['c', cluster.id, 'history'])}>{number(status.revision)}</a>{inSync(status) !== undefined && <> · {t(status.level ? 'home.level' : 'home.notLevel')}</>}</dd>
        <dt>{t('figures.change')}</dt>
        <dd>{change ? <><Ago at={change.at} /> <span className="quiet" title={change.reason}>{t('figures.change.by', { name: actorLabel(change.by), revision: change.revision })}</span></> : absent(t('figures.change.none'))}</dd>
        <dt>{t('figures.backup')}</dt>
        <dd>
          {!backup && absent(t('figures.backup.never'))}
          {backup && <><Ago at={backup.at} /> <span className="quiet">{t(backup.by ? 'figures.backup.by' : 'figures.backup.stopped', { name: backup.by ?? '', revision: backup.revision })}{backup.bytes ? ', ' + bytes(backup.bytes) : ''}</span></>}
        </dd>
        <dt>{t('column.odb')}</dt><dd><StateBadge state={odb.state} /> {databaseLabel(odb.kind)} <span className="quiet">{odb.where}</span> <Explained cause={odb.cause} text={odb.error} /></dd>
        {status.odb_group && <><dt>{t('keep.title')}</dt><dd><Keepers cluster={cluster} status={status} /></dd></>}
        {status.floating && <><dt>{t('floating.title')}</dt><dd><FloatingAt floating={status.floating} /></dd></>}
        {status.leader && <><dt>{t('overview.leader')}</dt><dd>{status.leader}{status.last_tick && <span className="quiet">, {t('overview.term', { n: status.term ?? 0 })} <Ago at={status.last_tick} /></span>}</dd></>}
        <dt>{t('column.release')}</dt><dd>{status.version}</dd>
        <dt>{t('column.address')}</dt><dd>{cluster.url ?? cluster.urls.join(', ')} {cluster.addresses.length > 1 && <a href={href(['c', cluster.id, 'settings'])}>{t('address.title')} ({cluster.addresses.length})</a>}</dd>
        <dt>{t('add.fingerprint')}</dt><dd className="mono">{cluster.fingerprint}</dd>
      </dl>
    </details>
  )
}
