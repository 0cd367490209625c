// The sidebar: the screens for all clusters, then those of one cluster.
import { LogIn } from 'lucide-react'
import { type ReactNode, useId } from 'react'
import type { Cluster, Finding } from '../api/types'
import { href } from '../shared/router/router'
import { ClusterTile } from '../shared/ui/ClusterTile'
import { t } from '../text'
import { Problems } from './Problems'
import type { Group, Section } from './sections'

interface Links {
  clusters: Cluster[]
  current: Section | undefined
  findings: ReadonlyMap<string, Finding[]>
}

interface Props extends Links {
  groups: Group[]
  /** The cluster that the groups belong to; undefined in a node's own console, which has no other. */
  named: Cluster | undefined
  /** Whether the cluster's kinds have loaded. */
  complete: boolean
}

export function Sidebar({ groups, named, complete, ...links }: Props): ReactNode {
  const show = (ofCluster: boolean) => groups.filter((group) => group.ofCluster === ofCluster).map((group) => <GroupLinks key={group.title} group={group} {...links} />)
  return (
    <nav className="nav" aria-label={t('shell.nav')} data-complete={complete || undefined}>
      {show(false)}
      {named && <div className="nav-cluster" title={named.name}><ClusterTile cluster={named} /><span className="cut">{named.name}</span></div>}
      {named && !named.signed_in_as && <a href={href(['c', named.id])} title={t('shell.signInFirst')}><LogIn size={16} aria-hidden /><span className="grow">{t('shell.signInFirst')}</span></a>}
      {show(true)}
    </nav>
  )
}

function GroupLinks({ group, clusters, current, findings }: Links & { group: Group }) {
  const id = useId()
  return (
    <>
      <div className="nav-heading" id={id}>{group.title}</div>
      <ul aria-labelledby={id}>
        {group.sections.map((section) => {
          const { title, icon: Icon, Count, entries } = section
          return (
            <li key={entries[0].id}>
              <a href={entries[0].to} title={title} aria-current={section === current ? 'page' : undefined}>
                <Icon size={16} aria-hidden /><span className="grow">{title}</span>
                {Count ? <Count clusters={clusters} /> : <Problems findings={entries.flatMap((entry) => findings.get(entry.id) ?? [])} />}
              </a>
            </li>
          )
        })}
      </ul>
    </>
  )
}
