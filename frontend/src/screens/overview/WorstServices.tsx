import { sees } from '../../api/role'
import type { Cluster, RangeFigures } from '../../api/types'
import { latencyText } from '../../shared/chart/format'
import type { Range } from '../../shared/list/range'
import { messagesAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { Panel } from '../../shared/ui/Panel'
import { number, t } from '../../text'

const shown = 5

/** The services with the most failures in a range, followed by the slowest. */
export function WorstServices({ cluster, services, range }: { cluster: Cluster; services: readonly RangeFigures[]; range: Range }) {
  const worst = services.filter((one) => one.count > 0).sort((a, b) => b.failed - a.failed || b.p99_ms - a.p99_ms).slice(0, shown)
  if (worst.length === 0) return null
  const failures = ({ name, failed }: RangeFigures) => {
    if (failed === 0) return <span className="quiet">0</span>
    if (!sees(cluster, 'support')) return <span className="bad-text">{number(failed)}</span>
    return <a className="bad-text" href={messagesAt(cluster.id, { service: name, outcome: 'failed', ...range })}>{t('overview.worst.failures', { n: failed })}</a>
  }
  return (
    <Panel title={t('overview.worst')} actions={<a href={href(['c', cluster.id, 'statistics'], { ...range })}>{t('overview.worst.all')}</a>}>
      <table className="plain overview-worst">
        <thead>
          <tr>
            <th>{t('statistics.one.service')}</th>
            {[t('chart.failures'), t('overview.worst.rate'), t('chart.requests'), t('chart.median'), 'p99'].map((title) => <th key={title} className="right">{title}</th>)}
          </tr>
        </thead>
        <tbody>
          {worst.map((one) => (
            <tr key={one.name}>
              <td><a href={href(['c', cluster.id, 'services', one.name])}>{one.name}</a></td>
              <td className="right">{failures(one)}</td>
              <td className="right">{t('chart.percent', { n: number((100 * one.failed) / one.count, 1) })}</td>
              <td className="right">{number(one.count)}</td>
              <td className="right">{latencyText(one.p50_ms)}</td>
              <td className="right">{latencyText(one.p99_ms)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Panel>
  )
}
