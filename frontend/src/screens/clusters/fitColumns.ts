// Home shows its statistics columns by default only if the window has space for them.
import { useSyncExternalStore } from 'react'
import type { Cluster } from '../../api/types'
import type { ShownColumn } from '../../shared/list/DataTable'

/** The most important first. */
const optional = ['failures', 'requests', 'worst', 'latency']

/** The width of the sidebar, the page's padding and the checkboxes, in pixels. */
const reserved = 288

const widthOf = ({ width, least = 0 }: ShownColumn<Cluster>): number => width ?? least

/** Marks the optional columns that fit as automatic. The user can still choose the others. */
export function fitColumns(columns: ShownColumn<Cluster>[], windowWidth: number): ShownColumn<Cluster>[] {
  let free = columns.filter((one) => one.standard === true || one.automatic === true).reduce((rest, one) => rest - widthOf(one), windowWidth - reserved)
  const fitting = new Set<string>()
  for (const column of optional.flatMap((id) => columns.filter((one) => one.id === id))) {
    free -= widthOf(column)
    if (free >= 0) fitting.add(column.id)
  }
  return columns.map((one) => (fitting.has(one.id) ? { ...one, automatic: true } : one))
}

function onResize(changed: () => void): () => void {
  addEventListener('resize', changed)
  return () => removeEventListener('resize', changed)
}

export const useWindowWidth = (): number => useSyncExternalStore(onResize, () => innerWidth)
