// The breadcrumbs and the tabs above every screen.
import type { ReactNode } from 'react'
import type { Finding } from '../api/types'
import type { Route } from '../shared/router/router'
import { t } from '../text'
import { crumbsBelow, crumbsOf } from './crumbs'
import { Problems } from './Problems'
import type { KindName, Position } from './sections'

interface Props {
  route: Route
  position: Position | undefined
  kinds: readonly KindName[] | undefined
  findings: ReadonlyMap<string, Finding[]>
}

/** A screen below an entry has no tabs, because it may have its own. */
export function Trail({ route, position, kinds, findings }: Props): ReactNode {
  const crumbs = crumbsOf(route, position, kinds)
  const tabs = position && crumbsBelow(route).length === 0 ? position.section.entries : []
  if (crumbs.length === 0) return null
  return (
    <div className="trail">
      <nav aria-label={t('shell.crumbs')}>
        <ol className="crumbs">
          {crumbs.map(({ title, to }, i) => {
            const last = i === crumbs.length - 1
            return <li key={i} className="cut" aria-current={last ? 'page' : undefined}>{to && !last ? <a href={to}>{title}</a> : title}</li>
          })}
        </ol>
      </nav>
      {tabs.length > 1 && (
        <nav className="screen-tabs" aria-label={t('shell.tabs')}>
          {tabs.map((tab) => <a key={tab.id} href={tab.to} aria-current={tab === position?.entry ? 'page' : undefined}>{tab.title}<Problems findings={findings.get(tab.id) ?? []} /></a>)}
        </nav>
      )}
    </div>
  )
}
