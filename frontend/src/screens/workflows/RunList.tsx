// One page of the runs that a filter selects, with actions on a selection or on all of them.
import { Button, Menu } from '@mantine/core'
import { ChevronDown } from 'lucide-react'
import { useMemo, useState } from 'react'
import { may } from '../../api/role'
import type { Cluster, WorkflowRun } from '../../api/types'
import { DataTable, type ShownColumn } from '../../shared/list/DataTable'
import { keyAt, runAt, type RunFilter, runsAt } from '../../shared/router/behind'
import { href } from '../../shared/router/router'
import { Blank, Shown } from '../../shared/ui/states'
import { Ago, In } from '../../shared/ui/time'
import { t } from '../../text'
import { ActionDialog, FilterActionDialog } from '../../shared/workflows/ActionDialog'
import { offered, permitted, retryingStep, type Verb } from '../../shared/workflows/actions'
import { isOpen } from '../../shared/workflows/filter'
import { currentStepLabel, reasonLabel, RunState, shownState, stateLabel } from '../../shared/workflows/labels'
import { useRuns } from '../../shared/workflows/queries'

const rowID = (run: WorkflowRun) => `${run.workflow}/${run.id}`

export function RunList({ cluster, filter }: { cluster: Cluster; filter: RunFilter }) {
  const [cursors, setCursors] = useState<string[]>([])
  const [action, setAction] = useState<{ verb: Verb; runs?: WorkflowRun[]; clear?: () => void }>()
  const list = useRuns(cluster.id, filter, cursors.at(-1) ?? '')
  const columns = useMemo(() => columnsOf(), [])
  const { items = [], next = '' } = list.data ?? {}
  const paged = next !== '' || cursors.length > 0
  // Other pages can have runs in other states.
  const verbs = paged && (!filter.state || items.some((run) => isOpen(run.state))) ? permitted(cluster) : offered(cluster, items)
  const selected = (runs: WorkflowRun[], clear: () => void) =>
    <ActionMenu label={t('workflows.actOnSelected')} variant="light" verbs={offered(cluster, runs)} onChoose={(verb) => setAction({ verb, runs, clear })} />
  const close = () => {
    action?.clear?.()
    setAction(undefined)
  }
  return (
    <>
      <Shown of={list}>
        {() => (
          <DataTable
            name="workflow-runs" label={t('workflows.runs')} rows={items} columns={columns} id={rowID} text={rowID} open={(run) => runAt(cluster.id, run.workflow, run.id)}
            found={paged ? t('workflows.page', { page: cursors.length + 1 }) : t('workflows.count', { n: items.length })} empty={<NoRuns cluster={cluster} filter={filter} />}
            {...(may(cluster, 'operator') && { selected })}
            {...(items.length > 0 && { filters: <ActionMenu label={t('workflows.actOnAll')} variant="default" verbs={verbs} onChoose={(verb) => setAction({ verb })} /> })}
          />
        )}
      </Shown>
      {paged && (
        <div className="toolbar">
          <Button variant="default" disabled={cursors.length === 0} onClick={() => setCursors(cursors.slice(0, -1))}>{t('workflows.previous')}</Button>
          <Button variant="default" disabled={next === ''} onClick={() => setCursors([...cursors, next])}>{t('outcomes.next')}</Button>
        </div>
      )}
      {action && (action.runs
        ? <ActionDialog cluster={cluster} preset={{ verb: action.verb }} runs={action.runs} onClose={close} />
        : <FilterActionDialog cluster={cluster} verb={action.verb} filter={filter} onClose={close} />)}
    </>
  )
}

function ActionMenu({ label, variant, verbs, onChoose }: { label: string; variant: string; verbs: Verb[]; onChoose: (verb: Verb) => void }) {
  if (verbs.length === 0) return null
  return (
    <Menu position="bottom-start">
      <Menu.Target><Button variant={variant} rightSection={<ChevronDown size={14} aria-hidden />}>{label}</Button></Menu.Target>
      <Menu.Dropdown>{verbs.map((verb) => <Menu.Item key={verb} onClick={() => onChoose(verb)}>{t(`workflows.action.${verb}`)}</Menu.Item>)}</Menu.Dropdown>
    </Menu>
  )
}

function NoRuns({ cluster, filter: { workflow, ...rest } }: { cluster: Cluster; filter: RunFilter }) {
  const { q } = rest
  if (Object.keys(rest).length === 0) {
    return (
      <Blank title={t('workflows.noRuns')}>
        <p className="quiet">{t('workflows.noRuns.help')}</p>
        {workflow && may(cluster, 'operator') && <Button variant="default" component="a" href={href(['c', cluster.id, 'services', workflow], { tab: 'invoke' })}>{t('workflows.start')}</Button>}
      </Blank>
    )
  }
  return (
    <Blank title={t('workflows.noMatch')}>
      {q && <><p className="quiet">{t('workflows.noMatch.help')}</p><Button component="a" href={keyAt(cluster.id, q)}>{t('workflows.searchKey')}</Button></>}
      {' '}<Button variant="default" component="a" href={runsAt(cluster.id)}>{t('list.reset')}</Button>
    </Blank>
  )
}

/** Why a run is stopped, or when it continues. */
function Note({ run }: { run: WorkflowRun }) {
  if (run.reason === 'approval' && run.due) return <span>{reasonLabel(run.reason)} · {t('todo.due')} <In at={run.due} /></span>
  if (run.reason) return <span className={run.state === 'parked' ? 'bad-text' : undefined} title={run.problem}>{reasonLabel(run.reason)}</span>
  if (run.overdue) return <span className="warn-text">{stateLabel('overdue')}</span>
  if (run.due && retryingStep(run)) return <span className="warn-text" title={run.problem}>{t('workflows.nextAttempt')} <In at={run.due} /></span>
  if (run.undoing) return t('workflows.undoing')
  if (run.open_children) return <span className="quiet">{t('workflows.awaitsChildren', { n: run.open_children })}</span>
  return run.due && run.state === 'waiting' && <span className="quiet">{t(run.awaits ? 'workflows.timeout' : 'workflows.continues')} <In at={run.due} /></span>
}

function columnsOf(): ShownColumn<WorkflowRun>[] {
  const text = (id: string, title: string, least: number, value: (run: WorkflowRun) => string, standard = true): ShownColumn<WorkflowRun> =>
    ({ id, title, least, standard, value, show: (run) => <span title={value(run)}>{value(run)}</span> })
  return [
    text('id', t('workflows.run'), 112, (run) => run.id),
    text('workflow', t('workflows.workflow'), 104, (run) => run.workflow),
    { id: 'state', title: t('workflows.state'), standard: true, width: 116, value: (run) => stateLabel(shownState(run)), show: (run) => <RunState run={run} /> },
    text('step', t('workflows.currentStep'), 135, (run) => currentStepLabel(run.step)),
    { id: 'note', title: t('workflows.note'), standard: true, least: 180, value: (run) => run.reason ?? run.due, show: (run) => <Note run={run} /> },
    { id: 'started', title: t('outcomes.column.started'), standard: true, width: 88, value: (run) => run.started, show: (run) => <Ago at={run.started} /> },
    { id: 'updated', title: t('workflows.updated'), width: 88, value: (run) => run.updated, show: (run) => <Ago at={run.updated} /> },
    text('keys', t('businessKeys.title'), 140, (run) => run.keys?.map(({ name, value }) => `${name}=${value}`).join(', ') ?? '', false),
    text('version', t('service.hash'), 110, (run) => run.hash.slice(0, 12), false),
  ]
}
