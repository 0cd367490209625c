import type { CSSProperties, ReactNode } from 'react'
import type { Cluster } from '../../api/types'

/** Identifies a cluster by its initial and color. It is square, so that it cannot be mistaken for a status. */
export function ClusterTile({ cluster: { name, colour } }: { cluster: Pick<Cluster, 'name' | 'colour'> }): ReactNode {
  const initial = /[\p{L}\p{N}]/u.exec(name)?.[0].toUpperCase()
  return <span className="cluster-tile" aria-hidden data-initial={initial} style={{ '--tile': colour || 'var(--sb-accent)' } as CSSProperties} />
}
