// The sidebar. Only the current section shows its second level, so everything fits without scrolling.
import { Plus } from 'lucide-react'
import { useKinds } from '../api/queries'
import { may } from '../api/role'
import type { Cluster, Finding } from '../api/types'
import { useHealth } from '../shared/health/useHealth'
import { href, type Route } from '../shared/router/router'
import { useNow } from '../shared/ui/time'
import { t } from '../text'
import { findingsByEntry, problemCount } from './badges'
import { currentEntry, type Section, sectionsOf } from './sections'

export function Navigation({ cluster, route }: { cluster: Cluster; route: Route }) {
  const kinds = useKinds(cluster.id).data
  const sections = sectionsOf(cluster, kinds)
  const visible = new Set(sections.flatMap((section) => section.entries.map((entry) => entry.id)))
  const findings = findingsByEntry(useHealth(cluster)?.findings ?? [], visible, useNow())
  const current = currentEntry(route)
  return (
    <nav className="nav" aria-label={t('shell.nav')} data-complete={kinds && true}>
      <ul>{sections.map((section) => <Item key={section.title} section={section} current={current} findings={findings} />)}</ul>
      {may(cluster, 'developer') && (
        <a className="nav-action" href={href(['c', cluster.id, 'guide'])} aria-current={current === 'guide' ? 'page' : undefined}>
          <Plus size={14} aria-hidden /><span className="cut">{t('place.guide')}</span>
        </a>
      )}
    </nav>
  )
}

function Item({ section: { title, icon: Icon, gap, entries }, current, findings }: { section: Section; current: string; findings: Map<string, Finding[]> }) {
  const [first] = entries
  const open = entries.some((entry) => entry.id === current)
  // An entry that is named like its section is represented by the section's link.
  const nested = open ? entries.filter((entry) => entry.title !== title) : []
  const own = entries.filter((entry) => !nested.includes(entry))
  return (
    <li data-gap={gap || undefined} data-open={open || undefined}>
      <a href={first.to} aria-current={own.some((entry) => entry.id === current) ? 'page' : undefined}>
        <Icon size={16} aria-hidden /><span className="grow cut">{title}</span><Badge findings={own.flatMap((entry) => findings.get(entry.id) ?? [])} />
      </a>
      {nested.length > 0 && (
        <ul>
          {nested.map((entry) => (
            <li key={entry.id}>
              <a href={entry.to} aria-current={entry.id === current ? 'page' : undefined}><span className="grow cut">{entry.title}</span><Badge findings={findings.get(entry.id) ?? []} /></a>
            </li>
          ))}
        </ul>
      )}
    </li>
  )
}

function Badge({ findings }: { findings: Finding[] }) {
  const n = problemCount(findings)
  if (n === 0) return null
  const tone = findings.some((finding) => finding.severity === 'critical') ? 'critical' : 'warning'
  const label = t(`shell.problems.${tone}`, { n })
  return <span className="badge" data-tone={tone} role="img" aria-label={label} title={label}>{n > 99 ? '99+' : n}</span>
}
