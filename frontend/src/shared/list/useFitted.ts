// Widths by what is in the columns: fonts differ, so no number of pixels is right everywhere.
import { type RefObject, useEffect, useLayoutEffect, useReducer, useRef } from 'react'

/** Cells may widen their column by so much; a head is never cut. */
const most = 1.5

interface Sized {
  id: string
  width?: number
}

/** How wide a column has to be for what was measured in it: never less than before. */
export function fitted(width: number, now: number, head: number, cells: number): number {
  return Math.ceil(Math.max(now, head, Math.min(cells, width * most)))
}

/** The track of a column with a width of its own: wider once useFitted has measured more. */
export const track = (index: number, width: number) => `var(--fit-${index}, ${width}px)`

/** Added to the least width of the table for what its columns have grown. */
export const grownBy = 'var(--fit-more, 0px)'

/** Keeps the columns of the table below grid as wide as their heads and cells need; skip cells stand before them. */
export function useFitted(grid: RefObject<HTMLElement | null>, shown: readonly Sized[], skip: number): void {
  const grown = useRef(new Map<string, number>())
  const [, remeasure] = useReducer((n: number) => n + 1, 0)
  // A bundled font can arrive after the first measurement.
  useEffect(() => {
    const fonts = document.fonts as FontFaceSet | undefined
    fonts?.addEventListener('loadingdone', remeasure)
    return () => fonts?.removeEventListener('loadingdone', remeasure)
  }, [])
  // After each drawing, for other rows are in sight then.
  useLayoutEffect(() => {
    const { current } = grid
    if (!current) return
    const rows = [...current.querySelectorAll('.tr.body')]
    const heads = current.querySelector('.tr.thead')?.children
    const needs = shown.map(({ id, width }, i) => {
      if (width === undefined) return 0
      const head = heads?.[i + skip]
      const edges = paddingOf(head)
      return fitted(width, grown.current.get(id) ?? width, textWidth(head) + edges, Math.max(0, ...rows.map((row) => textWidth(row.children[i + skip]))) + edges)
    })
    let more = 0
    for (const [i, { id, width }] of shown.entries()) {
      const need = needs[i] ?? 0
      if (width === undefined || need <= width) {
        current.style.removeProperty(`--fit-${i}`)
        continue
      }
      grown.current.set(id, need)
      current.style.setProperty(`--fit-${i}`, `${need}px`)
      more += need - width
    }
    current.style.setProperty('--fit-more', `${more}px`)
  })
}

/** What a cell has beside its text. */
function paddingOf(cell: Element | undefined): number {
  if (!cell) return 0
  const { paddingLeft, paddingRight } = getComputedStyle(cell)
  return parseFloat(paddingLeft) + parseFloat(paddingRight)
}

/** How wide the texts of a cell are, to parts of a pixel: scrollWidth rounds, and a head of 57.4 px is cut in 57. */
function textWidth(cell: Element | undefined): number {
  if (!cell) return 0
  const range = document.createRange()
  range.selectNodeContents(cell.querySelector('.th') ?? cell)
  return range.getBoundingClientRect().width
}
