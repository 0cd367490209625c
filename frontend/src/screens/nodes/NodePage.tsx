// One node: how it is, its links, what it could not put into force, its connections and figures.
import { Button } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { problemOf } from '../../api/http'
import { useNodes } from '../../api/queries'
import { may, sees } from '../../api/role'
import type { Cluster, Figures, Node, NodeDetail, Topology } from '../../api/types'
import { ConnectionCards } from '../../shared/connections/Connections'
import { FindingList } from '../../shared/health/FindingList'
import { useFindingsOf } from '../../shared/health/useHealth'
import { actsOf, actText, Drains, useActs } from '../../shared/nodes/Acts'
import { answers, nodePath, stateOf } from '../../shared/nodes/node'
import { ProblemName } from '../../shared/nodes/ProblemName'
import { ProblemReason } from '../../shared/nodes/ProblemReason'
import { rotationOf } from '../../shared/nodes/rotation'
import { workStatus } from '../../shared/nodes/runningWork'
import { WorkList } from '../../shared/nodes/Work'
import { useActions } from '../../shared/router/actions'
import { messagesAt } from '../../shared/router/behind'
import { go, href } from '../../shared/router/router'
import { ServerText, Summarized } from '../../shared/ui/Cause'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { FailedCount } from '../../shared/ui/FailedCount'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Panel } from '../../shared/ui/Panel'
import { most, Rest } from '../../shared/ui/Rest'
import { Blank, Failed, Shown } from '../../shared/ui/states'
import { StateBadge } from '../../shared/ui/Status'
import { Ago, At, For } from '../../shared/ui/time'
import { bytes, number, t } from '../../text'
import { lag, usualVersion, waysOf } from './facts'
import { NodeStatus, NodeTags } from './NodeStatus'
import { useNodeDetail, useTopology } from './queries'
import { ResourceTiles } from './Resources'
import { NodeSettings } from './Settings'
import { SupportBundle } from './SupportBundle'
import { rolesText } from './words'

export default function NodePage({ cluster, name }: { cluster: Cluster; name: string }) {
  const detail = useNodeDetail(cluster.id, name)
  const topology = useTopology(cluster.id)
  const nodes = topology.data?.nodes ?? []
  const node = detail.data?.node
  const findings = useFindingsOf(cluster, 'node').get(name)
  const back = href(['c', cluster.id, 'nodes'])
  const { ask, dialog } = useActs(cluster, nodes, (act) => act === 'remove' && go(back))
  const acts = node ? actsOf(cluster, node) : []
  const primary = acts.find((act) => act === (node?.rotation === 'online' ? 'draining' : 'online'))
  const rare = acts.filter((act) => act !== primary)
  const replaceable = node !== undefined && node.state !== 'up' && may(cluster, 'admin')
  const [bundling, setBundling] = useState(false)
  useActions(acts.map((act) => ({ title: `${name}: ${actText(act)}`, run: () => node && ask({ act, nodes: [node] }) })))
  if (!node && detail.isError && problemOf(detail.error).status === 404) return <Blank title={t('node.none', { name })}><a href={back}>{t('place.nodes')}</a></Blank>
  return (
    <div className="page">
      <PageHeader
        title={name}
        status={node && <><NodeStatus node={node} findings={findings} /><NodeTags node={node} /></>}
        menu={node ? [
          ...rare.map((act) => ({ title: actText(act), run: () => ask({ act, nodes: [node] }), danger: act === 'remove' })),
          sees(cluster, 'support') && { title: t('messages.button'), to: messagesAt(cluster.id, { node: name }) },
          sees(cluster, 'admin') && { title: t('diagnostics.bundle'), run: () => setBundling(true) },
        ] : []}
      >
        {node && primary && <Button variant={replaceable ? 'default' : 'filled'} onClick={() => ask({ act: primary, nodes: [node] })}>{actText(primary)}</Button>}
        {replaceable && <Button component="a" href={href(['setup'], { action: 'replace', cluster: cluster.id, replaces: name })}>{t('setup.replace')}</Button>}
      </PageHeader>
      {bundling && <SupportBundle cluster={cluster} onClose={() => setBundling(false)} />}
      {dialog}
      <Shown of={detail}>
        {(data) => (
          <>
            <Drains cluster={cluster} nodes={[data.node]} ask={ask} />
            {data.error && <div className="box warn" role="status"><strong>{t('node.mute')}</strong> <Summarized summary={t('node.old')} text={data.error} /></div>}
            {findings && <Panel title={t('node.findings')}><FindingList cluster={cluster} findings={findings} /></Panel>}
            {data.node.resources && <ResourceTiles resources={data.node.resources} />}
            <div className="halves">
              <Facts detail={data} nodes={nodes} revision={cluster.status?.status.revision ?? 0} />
              {topology.data && <Links cluster={cluster} topology={topology.data} name={name} />}
            </div>
            {!data.error && <Running cluster={cluster} node={data.node} />}
            <Problems cluster={cluster} detail={data} />
            <Connections cluster={cluster} detail={data} />
            <Live cluster={cluster} node={name} scope="service" title={t('node.services')} rows={data.services ?? []} to={(one) => href(['c', cluster.id, 'services', one.service ?? ''])} name={(one) => one.service ?? ''} />
            <Live cluster={cluster} node={name} scope="channel" title={t('node.channels')} rows={data.channels ?? []} to={(one) => href(['c', cluster.id, 'd', 'channel', one.channel ?? ''])} name={(one) => one.channel ?? ''} />
            {sees(cluster, 'admin') && !data.error && <NodeSettings cluster={cluster} node={data.node} />}
            {data.node.local && acts.length > 0 && <LocalHelp nodes={nodes} name={name} />}
          </>
        )}
      </Shown>
      {topology.isError && !topology.data && <Failed error={topology.error} />}
    </div>
  )
}

/** Only the list of nodes has the file names and run IDs, for the roles that may read them. */
function Running({ cluster, node }: { cluster: Cluster; node: Node }): ReactNode {
  const { work, in_flight: requests } = useNodes(cluster.id).data?.find((one) => one.id === node.id) ?? node
  return <Panel title={t('work.title')}><p>{workStatus(work, requests)}</p><WorkList work={work} /></Panel>
}

function Facts({ detail, nodes, revision }: { detail: NodeDetail; nodes: readonly Node[]; revision: number }) {
  const { node } = detail
  const known = answers(node)
  const behind = lag(node, nodes, revision)
  const usual = usualVersion(nodes)
  const fact = (name: string, value: ReactNode) => <><dt>{name}</dt><dd>{value}</dd></>
  return (
    <section>
      <h2>{t('node.facts')}</h2>
      <dl className="facts">
        {fact(t('column.state'), <>{node.state === 'up' ? t('objects.reachable') : <StateBadge state={stateOf(node)} />} <For at={node.since} />{node.why && <div className="small"><ServerText text={node.why} /></div>}</>)}
        {!node.local && fact(t('node.heard'), <Ago at={node.heard} />)}
        {fact(t('node.rotation'), <><span className={'rotation ' + node.rotation}>{rotationOf(node)}</span> · {node.ready ? t('node.ready') : t('node.notReady')}</>)}
        {fact(t('node.weight'), number(node.weight))}
        {fact(t('figure.inFlight'), number(node.in_flight))}
        {fact(t('column.revision'), behind > 0 ? <>{number(node.revision)} · <b className="behind">{t('node.behind', { n: behind })}</b></> : number(node.revision))}
        {fact(t('column.release'), !node.joining && node.version !== usual && usual !== '' ? <b className="odd">{node.version} ≠ {usual}</b> : node.version)}
        {fact(t('node.roles'), rolesText(node.roles))}
        {fact(t('node.uptime'), known ? <><For at={node.started} /> · PID {node.pid}</> : '–')}
        {fact(t('node.certificate'), node.certificate_ends ? <At at={node.certificate_ends} /> : '–')}
        {fact(t('node.control'), <span className="mono">{node.control}</span>)}
        {fact(t('node.traffic'), <span className="mono">{node.traffic}</span>)}
        {fact(t('node.gossip'), <span className="mono">{node.gossip}</span>)}
        {fact(t('node.seenBy'), node.seen_by?.length ? node.seen_by.join(', ') : '–')}
        {fact(t('node.joined'), <Ago at={node.joined} />)}
        {known && fact(t('node.memory'), <>{!node.resources && `${bytes(detail.memory_bytes)} · `}{t('node.goroutines', { n: detail.goroutines })} · {detail.go_version}</>)}
        {fact(t('node.supervised'), !known ? '–' : node.supervised ? t('node.supervised.yes') : t('node.supervised.no'))}
        {fact(t('node.id'), <span className="mono">{node.id}</span>)}
      </dl>
    </section>
  )
}

function Links({ cluster, topology, name }: { cluster: Cluster; topology: Topology; name: string }) {
  const ways = waysOf(topology).filter((way) => way.from === name || way.to === name)
  const ms = (value: number) => t('link.rtt', { ms: number(value, 2) })
  return (
    <section>
      <h2>{t('node.links')}</h2>
      {ways.length === 0
        ? <p className="quiet">{t('node.noLinks')}</p>
        : (
          <table className="plain node-table">
            <thead><tr><th>{t('node.to')}</th><th>{t('link.column.rtt')}</th><th>{t('link.column.loss')}</th><th>{t('link.column.skew')}</th><th>{t('link.column.note')}</th></tr></thead>
            <tbody>
              {ways.map((way) => {
                const other = way.from === name ? way.to : way.from
                return (
                  <tr key={way.id}>
                    <td><a href={href(nodePath(cluster.id, other))}>{other}</a></td>
                    <td>{way.rtt === undefined ? '–' : ms(way.rtt)}</td>
                    <td className={way.loss > 0 ? 'faults' : undefined}>{t('chart.percent', { n: way.loss * 100 })}</td>
                    <td>{way.rtt === undefined ? '–' : ms(way.skew)}</td>
                    <td>{[(way.rtt === undefined || way.stale) && t('link.none'), way.tcpOnly && t('link.tcpOnly'), way.oneWay && t('link.oneWay')].filter(Boolean).join(', ')}</td>
                  </tr>
                )
              })}
            </tbody>
          </table>
        )}
    </section>
  )
}

function Problems({ cluster, detail }: { cluster: Cluster; detail: NodeDetail }) {
  if (detail.error) return null
  return (
    <section>
      <h2>{t('node.problems')}</h2>
      {(detail.problems ?? []).length === 0
        ? <p className="quiet">{t('node.noProblems')}</p>
        : (
          <><table className="diff">
            <thead><tr><th style={{ width: '30%' }}>{t('column.name')}</th><th>{t('overview.why')}</th></tr></thead>
            <tbody>{detail.problems.slice(0, most).map((one) => <tr key={one.kind + one.name}><td><ProblemName cluster={cluster} of={one} /></td><td className="old prose"><ProblemReason cluster={cluster} of={one} /></td></tr>)}</tbody>
          </table><Rest all={detail.problems.length} /></>
        )}
    </section>
  )
}

function Connections({ cluster, detail }: { cluster: Cluster; detail: NodeDetail }) {
  const list = detail.connections ?? []
  if (list.length === 0) return null
  return (
    <section>
      <h2>{t('overview.connections')}</h2>
      <ConnectionCards cluster={cluster} list={list} />
    </section>
  )
}

function Live({ cluster, node, scope, title, rows, to, name }: { cluster: Cluster; node: string; scope: 'service' | 'channel'; title: string; rows: Figures[]; to: (one: Figures) => string; name: (one: Figures) => string }) {
  const used = rows.filter((one) => one.count > 0 || one.in_flight > 0).sort((a, b) => b.count - a.count).slice(0, 50)
  if (used.length === 0) return null
  const ms = (value: number) => number(value, value < 10 ? 1 : 0)
  return (
    <section>
      <h2>{title}</h2>
      <table className="plain node-table">
        <thead><tr><th style={{ width: '34%' }}>{t('column.name')}</th><th>{t('figure.count')}</th><th>{t('figure.refused')}</th><th>{t('figure.failed')}</th><th>{t('figure.inFlight')}</th><th>p50 ms</th><th>p99 ms</th><th>max ms</th></tr></thead>
        <tbody>{used.map((one) => <tr key={name(one)}><td><a href={to(one)}>{name(one)}</a></td><td>{number(one.count)}</td><td>{number(one.refused)}</td><td className={one.failed > 0 ? 'faults' : undefined}><FailedCount cluster={cluster} n={one.failed} of={{ node, [scope]: name(one) }} /></td><td>{number(one.in_flight)}</td><td>{ms(one.p50_ms)}</td><td>{ms(one.p99_ms)}</td><td>{ms(one.max_ms)}</td></tr>)}</tbody>
      </table>
    </section>
  )
}

/** A node does not remove itself; another one is asked. */
function LocalHelp({ nodes, name }: { nodes: readonly Node[]; name: string }) {
  const other = nodes.find((one) => one.name !== name && one.state === 'up' && one.control !== '')
  if (!other) return null
  return (
    <section style={{ paddingBottom: 'var(--sb-4)' }}>
      <h2>{t('node.do.remove')}</h2>
      <p className="quiet">{t('node.localRemove', { name, other: other.name })}</p>
      <CopyCommand open cluster={{ url: other.control }} words={['nodes', 'remove', name]} />
    </section>
  )
}
