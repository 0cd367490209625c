// The child runs of a run, the open ones first.
import type { Cluster, WorkflowEvent } from '../../api/types'
import { runAt } from '../../shared/router/behind'
import { most, Rest } from '../../shared/ui/Rest'
import { t } from '../../text'
import { RunState } from '../../shared/workflows/labels'

const rank = ({ status }: WorkflowEvent): number => (status === 'open' ? 0 : status === 'done' ? 2 : 1)

export function Children({ cluster, runs }: { cluster: Cluster; runs: readonly WorkflowEvent[] }) {
  if (runs.length === 0) return null
  const sorted = runs.toSorted((a, b) => rank(a) - rank(b))
  return (
    <>
      <div className="toolbar run-heading"><h2>{t('workflows.children')}</h2></div>
      <div className="run-outcomes" tabIndex={0} role="group" aria-label={t('workflows.children')}>
        <table className="plain">
          <tbody>
            {sorted.slice(0, most).map(({ name, service = '', run = '', status = '' }) => (
              <tr key={`${service}/${run}`}>
                <td><a href={runAt(cluster.id, service, run)}>{name}</a></td>
                <td>{service}</td>
                <td><RunState run={{ state: status }} /></td>
              </tr>
            ))}
          </tbody>
        </table>
        <Rest all={runs.length} />
      </div>
    </>
  )
}
