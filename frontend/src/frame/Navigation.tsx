// The sidebar, the breadcrumbs and the tabs, all from the table in sections.ts.
import { type ReactNode, useEffect } from 'react'
import * as z from 'zod/mini'
import { useApp, useKinds } from '../api/queries'
import { useTodo } from '../api/todo'
import type { Cluster, Finding, TodoItem } from '../api/types'
import { useHealth } from '../shared/health/useHealth'
import type { Route } from '../shared/router/router'
import { read, write } from '../shared/ui/store'
import { useNow } from '../shared/ui/time'
import { findingsByEntry } from './badges'
import { groupsOf, type KindName, positionOf, screenOf } from './sections'
import { Sidebar } from './Sidebar'
import { Trail } from './Trail'

interface Props {
  clusters: Cluster[]
  cluster: Cluster | undefined
  route: Route
}

/** The open cluster. Outside a cluster, it is the one that was last open, or else the first. */
export function useLastCluster(clusters: readonly Cluster[], open: Cluster | undefined): Cluster | undefined {
  const id = open?.id
  useEffect(() => {
    if (id !== undefined) write('lastCluster', id)
  }, [id])
  if (open) return open
  const last = read('lastCluster', z.string(), '')
  return clusters.find((one) => one.id === last) ?? clusters[0]
}

/** `cluster` is the one from useLastCluster. */
export function Navigation({ cluster, ...props }: Props): ReactNode {
  return cluster?.signed_in_as && !cluster.unsupported ? <SignedIn cluster={cluster} {...props} /> : <Parts cluster={cluster} {...props} />
}

function SignedIn(props: Props & { cluster: Cluster }) {
  const kinds = useKinds(props.cluster.id).data
  const findings = useHealth(props.cluster)?.findings
  const { items } = useTodo(props.cluster)
  return <Parts {...props} kinds={kinds} findings={findings} todo={items} />
}

function Parts({ clusters, cluster, route, kinds, findings = [], todo }: Props & { kinds?: KindName[] | undefined; findings?: Finding[] | undefined; todo?: TodoItem[] }) {
  const app = useApp()
  const now = useNow()
  if (app.isPending) return null
  const fixed = app.data?.fixed === true
  const groups = groupsOf(cluster, fixed, kinds)
  if (groups.length === 0) return null
  const visible = new Set(groups.flatMap((group) => group.sections.flatMap((section) => section.entries.map((entry) => entry.id))))
  const byEntry = findingsByEntry(findings, visible, now, todo)
  const unknownCluster = route.path[0] === 'c' && route.path[1] !== cluster?.id
  const position = unknownCluster ? undefined : positionOf(groups, screenOf(route))
  return (
    <>
      <Sidebar groups={groups} named={fixed ? undefined : cluster} complete={kinds !== undefined} clusters={clusters} current={position?.section} findings={byEntry} />
      <Trail route={route} position={position} kinds={kinds} findings={byEntry} />
    </>
  )
}
