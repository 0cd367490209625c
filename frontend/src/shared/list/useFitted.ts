// Sizes the columns of a table by their content, because text widths depend on the language and the data.
import { type RefObject, useLayoutEffect, useRef } from 'react'

/** Cells can raise the minimum width of a column to this multiple of its `width`. */
const most = 1.5
export const checkboxWidth = 34

interface Sized {
  id: string
  width?: number
  least?: number
}

/** A column's widths in pixels. */
interface Fit {
  /** The table scrolls sideways instead of going below this width. */
  minimum: number
  /** Shows every cell on one line. */
  content: number
  declared: number
}

export const declaredWidth = ({ width, least }: Sized): number => width ?? least ?? 120

/** The widths of a column, from its heading and its widest cell. A heading is never truncated. */
export function fitted(column: Sized, head: number, cells: number): Fit {
  const declared = declaredWidth(column)
  const limit = column.width === undefined ? declared : declared * most
  return { minimum: Math.ceil(Math.max(head, Math.min(cells, limit))), content: Math.ceil(Math.max(head, cells)), declared }
}

const sum = (fits: readonly Fit[], width: keyof Fit): number => fits.reduce((total, fit) => total + fit[width], 0)

/** Grid tracks that grow to their content first, and then share the rest by their declared widths. */
export function tracksOf(fits: readonly Fit[], reserved: number): string {
  const spare = `max(0px, 100% - ${reserved + sum(fits, 'content')}px)`
  const declared = sum(fits, 'declared')
  return fits.map((fit) => `minmax(${fit.minimum}px, calc(${fit.content}px + ${spare} * ${fit.declared} / ${declared}))`).join(' ')
}

/** The single-line width of each cell. app.css removes the cells' limits while data-measuring is set. */
function measure(grid: HTMLElement, rows: readonly Element[][]): number[][] {
  grid.toggleAttribute('data-measuring', true)
  const widths = rows.map((cells) => cells.map((cell) => cell.getBoundingClientRect().width))
  grid.toggleAttribute('data-measuring', false)
  return widths
}

/** `widest` retains each column's widest cell so far, so that scrolling does not move the columns back and forth. */
function fitColumns(grid: HTMLElement, shown: readonly Sized[], selectable: boolean, widest: Map<string, number>): void {
  const rows = [...grid.querySelectorAll('.tr:not(.filters)')].map((row) => [...row.children].slice(selectable ? 1 : 0))
  const [heads = [], ...body] = measure(grid, rows)
  const hidden = !heads[0]
  if (hidden) {
    grid.style.removeProperty('--fit-tracks')
    return
  }
  const fits = shown.map((column, i) => {
    const cells = Math.max(widest.get(column.id) ?? 0, ...body.map((widths) => widths[i] ?? 0))
    widest.set(column.id, cells)
    const fit = fitted(column, heads[i] ?? 0, cells)
    for (const [row, widths] of body.entries()) rows[row + 1]?.[i]?.toggleAttribute('data-long', (widths[i] ?? 0) > fit.minimum)
    return fit
  })
  const reserved = selectable ? checkboxWidth : 0
  grid.style.setProperty('--fit-tracks', tracksOf(fits, reserved))
  grid.style.setProperty('--fit-width', `${reserved + sum(fits, 'minimum')}px`)
}

/** Sets --fit-tracks and --fit-width on grid whenever its content changes, and data-long on cells that may need two lines. */
export function useFitted(grid: RefObject<HTMLElement | null>, shown: readonly Sized[], selectable: boolean): void {
  const widest = useRef(new Map<string, number>())
  useLayoutEffect(() => {
    const { current } = grid
    if (!current) return undefined
    const fit = () => fitColumns(current, shown, selectable, widest.current)
    fit()
    // Cells also change without a render of the table, such as relative times.
    const observer = new MutationObserver(fit)
    observer.observe(current, { childList: true, characterData: true, subtree: true })
    // A bundled font can arrive after the first measurement.
    const fonts = document.fonts as FontFaceSet | undefined
    fonts?.addEventListener('loadingdone', fit)
    return () => {
      observer.disconnect()
      fonts?.removeEventListener('loadingdone', fit)
    }
  }, [grid, shown, selectable])
}
