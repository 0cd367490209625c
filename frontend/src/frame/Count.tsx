import type { ReactNode } from 'react'

/** A count in the sidebar or on a tab; nothing for zero. `label` says what it counts. */
export function Count({ n, label, tone }: { n: number; label: string; tone: 'accent' | 'warning' | 'critical' }): ReactNode {
  if (n === 0) return null
  return <span className="badge" data-tone={tone} role="img" aria-label={label} title={label}>{n > 99 ? '99+' : n}</span>
}
