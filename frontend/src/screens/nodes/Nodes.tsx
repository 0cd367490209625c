// The nodes of the cluster: picture and table, and the pages below them.
import { Button, Tabs } from '@mantine/core'
import { lazy, useCallback, useRef } from 'react'
import { ProblemReason } from '../../shared/nodes/ProblemReason'
import { PageHeader } from '../../shared/ui/PageHeader'
import { StatusBadge } from '../../shared/ui/Status'
import { over, useRestart, useTopology } from './queries'
import { useProblems } from '../../api/queries'
import { may } from '../../api/role'
import { useOverview } from '../../api/status'
import type { Cluster, NodeProblem, Topology } from '../../api/types'
import { partsOf, sameProblems, verdictOf } from './facts'
import { Table } from './Table'
import { Drains, useActs, type Wanted } from '../../shared/nodes/Acts'
import { FloatingAt, Keepers } from '../../shared/nodes/Keepers'
import { nodePath } from '../../shared/nodes/node'
import { ProblemName } from '../../shared/nodes/ProblemName'
import { href, replace, type Route } from '../../shared/router/router'
import { t } from '../../text'
import { most, Rest } from '../../shared/ui/Rest'
import { Shown } from '../../shared/ui/states'
import './nodes.css'

const Picture = lazy(() => import('./Picture'))
const NodePage = lazy(() => import('./NodePage'))
const Restart = lazy(() => import('./Restart'))
const Join = lazy(() => import('./Join'))

export default function Nodes({ cluster, route }: { cluster: Cluster; route: Route }) {
  const [, , , page, name] = route.path
  if (page === 'node' && name) return <NodePage key={name} cluster={cluster} name={name} />
  if (page === 'restart') return <Restart cluster={cluster} />
  if (page === 'join') return <Join cluster={cluster} />
  return <Overview cluster={cluster} tab={route.query.tab === 'table' ? 'table' : 'picture'} />
}

function Overview({ cluster, tab }: { cluster: Cluster; tab: string }) {
  const topology = useTopology(cluster.id)
  const restart = useRestart(cluster.id)
  const nodes = topology.data?.nodes ?? []
  const { ask, dialog } = useActs(cluster, nodes)
  // The rows of the table are drawn anew only when something of them changed.
  const held = useRef(ask)
  held.current = ask
  const steady = useCallback((wanted: Wanted) => held.current(wanted), [])
  const problems = useProblems(cluster.id, nodes.some((node) => node.problems > 0))
  const status = useOverview(cluster)?.status
  const revision = status?.revision ?? 0
  const under = restart.data && !over(restart.data)
  return (
    <div className="page full" style={{ overflowY: 'auto' }}>
      <PageHeader title={t('place.nodes')} help={t('nodes.help')}>
        <Button component="a" variant="default" href={href(['c', cluster.id, 'nodes', 'restart'])}>{under ? t('restart.under') : t('restart.title')}</Button>
        {may(cluster, 'admin') && <Button component="a" href={href(['c', cluster.id, 'nodes', 'join'])}>{t('join.title')}</Button>}
      </PageHeader>
      {dialog}
      <Shown of={topology}>
        {(data) => (
          <>
            <Whole topology={data} />
            <p className="small row wrap" style={{ margin: '0 0 var(--sb-2)' }}><Keepers cluster={cluster} status={status} /><FloatingAt floating={status?.floating} /></p>
            <Drains cluster={cluster} nodes={data.nodes.filter((node) => !under || !restart.data?.nodes.some((step) => step.id === node.id && step.begun && !step.ended))} ask={ask} />
            <Tabs value={tab} onChange={(next) => replace(href(['c', cluster.id, 'nodes'], { tab: next === 'table' ? 'table' : undefined }))} keepMounted={false} className="filling">
              <Tabs.List mb="md">
                <Tabs.Tab value="picture">{t('nodes.picture')}</Tabs.Tab>
                <Tabs.Tab value="table">{t('nodes.table')}</Tabs.Tab>
              </Tabs.List>
              <Tabs.Panel value="picture" className="filling"><Picture cluster={cluster} topology={data} restart={restart.data} revision={revision} /></Tabs.Panel>
              <Tabs.Panel value="table" className="filling"><Table cluster={cluster} topology={data} revision={revision} ask={steady} /></Tabs.Panel>
            </Tabs>
            {problems.data && problems.data.length > 0 && <Problems cluster={cluster} problems={problems.data} />}
          </>
        )}
      </Shown>
    </div>
  )
}

/** Whether all that answer hear each other; else who hears whom. */
function Whole({ topology }: { topology: Topology }) {
  const lost = partsOf(topology).find((part) => part.missing)
  const halves = topology.parts.length > 1
  const verdict = verdictOf(topology)
  if (verdict === 'alone') return null
  if (verdict !== 'split') {
    const responding = topology.parts.flat()
    const absent = topology.nodes.map(({ name }) => name).filter((name) => !responding.includes(name))
    const badge = ({
      asking: { tone: 'waiting', label: t('nodes.asking') },
      whole: { tone: 'ok', label: t('nodes.whole', { n: responding.length }) },
      incomplete: { tone: 'warning', label: t('nodes.incomplete', { n: responding.length, all: topology.nodes.length, names: absent.join(', ') }) },
    } as const)[verdict]
    return (
      <p className="small" role="status" style={{ margin: '0 0 var(--sb-2)' }}>
        <StatusBadge {...badge} wrap />
      </p>
    )
  }
  return (
    <div className={'box ' + (halves ? 'bad' : 'warn')} role="alert" style={{ paddingBlock: 'var(--sb-2)' }}>
      {halves && <div><strong>{t('nodes.split')}</strong> {topology.parts.map((part) => part.join(', ')).join(' | ')}</div>}
      {lost && <div><strong>{lost.names.join(', ')}</strong>: {t('nodes.lost', { n: lost.names.length })}</div>}
    </div>
  )
}

function Problems({ cluster, problems }: { cluster: Cluster; problems: NodeProblem[] }) {
  const all = sameProblems(problems)
  return (
    <section style={{ paddingBottom: 'var(--sb-4)' }}>
      <h2 style={{ marginTop: 'var(--sb-2)' }}>{t('nodes.problems')}</h2>
      <table className="diff">
        <thead><tr><th style={{ width: '26%' }}>{t('column.name')}</th><th>{t('overview.why')}</th><th style={{ width: '24%' }}>{t('column.nodes')}</th></tr></thead>
        <tbody>
          {all.slice(0, most).map((one) => (
            <tr key={one.kind + one.name + one.reason}>
              <td><ProblemName cluster={cluster} of={one} /></td>
              <td className="old prose"><ProblemReason cluster={cluster} of={one} /></td>
              <td>{one.nodes.map((name, i) => <span key={name}>{i > 0 && ', '}<a href={href(nodePath(cluster.id, name))}>{name}</a></span>)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <Rest all={all.length} />
    </section>
  )
}
