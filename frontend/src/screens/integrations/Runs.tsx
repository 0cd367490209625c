import type { ReactNode } from 'react'
import { sees } from '../../api/role'
import type { Cluster, IntegrationRun } from '../../api/types'
import { RunError } from '../../shared/records/RunError'
import { RunNotes } from '../../shared/records/RunNotes'
import { traceAt } from '../../shared/router/behind'
import { t, time, took } from '../../text'
import { CountCells, CountHeads, Mark, runStateOf } from './marks'

export function Runs({ cluster, runs }: { cluster: Cluster; runs: IntegrationRun[] }): ReactNode {
  if (runs.length === 0) return <p className="quiet">{t('integrations.runs.empty')}</p>
  return (
    <table className="plain">
      <thead><tr><th>{t('integrations.started')}</th><th>{t('integrations.result')}</th><CountHeads /></tr></thead>
      <tbody>
        {runs.map((run) => (
          <tr key={run.id}>
            <td className="integration-nowrap">{sees(cluster, 'support') ? <a href={traceAt(cluster.id, run.cid)}>{time(run.started)}</a> : time(run.started)}</td>
            <td>
              <div className="row wrap"><Mark state={runStateOf(run)} /> {run.file} <span className="quiet small">{took(Date.parse(run.updated) - Date.parse(run.started))}</span></div>
              {run.error && <div className="small"><RunError error={run.error} rejection={run.rejection} diagnosis={run.diagnosis} keys={run.keys} /></div>}
              <RunNotes run={run} />
            </td>
            <CountCells of={run.counts} />
          </tr>
        ))}
      </tbody>
    </table>
  )
}
