import type { ReactNode } from 'react'

/** A titled card. Actions appear to the right of the title. */
export function Panel({ title, actions, className = '', children }: { title: ReactNode; actions?: ReactNode; className?: string; children: ReactNode }) {
  return (
    <section className={`panel ${className}`}>
      <div className="panel-head"><h2>{title}</h2>{actions}</div>
      {children}
    </section>
  )
}
