// Shows lines of a sample in their columns. A click adds or removes a boundary; the table of columns does the same by keyboard.
import type { IntegrationColumn, IntegrationLine } from '../../../api/types'
import { t } from '../../../text'
import { toggleBoundary, widthOf } from './layouts'

/** The length of the examples that a node returns. */
const maxMarked = 2000

export function ColumnMarker({ line: { name, starts = '', columns = [] }, texts, onChange }: { line: IntegrationLine; texts: readonly string[]; onChange: (columns: IntegrationColumn[]) => void }) {
  const rows = texts.map((text) => Array.from(text))
  const covered = starts.length + widthOf(columns)
  const length = Math.max(covered, ...rows.map((row) => row.length))
  const parts = [{ kind: 'prefix', width: starts.length }, ...columns.map((one) => ({ ...one, kind: one.name ? 'column' : 'filler' })), { kind: 'rest', width: length - covered }]
  return (
    <div className="builder-marker" tabIndex={0} role="group" aria-label={t('builder.layout.marker', { name })}>
      <div style={{ width: `${length}ch` }}>
        {parts.map(({ kind, width = 0, ...part }, i) => {
          const from = widthOf(parts.slice(0, i))
          return width > 0 && (
            <div key={i} data-kind={kind} style={{ width: `${width}ch` }}>
              <b>{'name' in part && part.name}</b>
              {rows.map((row, n) => <span key={n}>{row.slice(from, from + width).join('')}</span>)}
            </div>
          )
        })}
        {/* Each position has its own element, because WebKit's coordinates are wrong in a zoomed page. */}
        {Array.from({ length: Math.min(length, maxMarked) }, (_, i) => (
          <i
            key={i} role="presentation" style={{ left: `${(100 * (i + 0.5)) / length}%`, width: `${100 / length}%` }} title={t('builder.layout.position', { n: i + 2 })}
            onClick={() => onChange(toggleBoundary(columns, i + 1 - starts.length))}
          />
        ))}
      </div>
    </div>
  )
}
