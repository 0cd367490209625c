// Shows lines of a sample in their columns. A click adds or removes a boundary; the table of columns does the same by keyboard.
import { type MouseEvent, useState } from 'react'
import type { IntegrationColumn, IntegrationLine } from '../../../api/types'
import { t } from '../../../text'
import { toggleBoundary, widthOf } from './layouts'

export function ColumnMarker({ line: { name, starts = '', columns = [] }, texts, onChange }: { line: IntegrationLine; texts: readonly string[]; onChange: (columns: IntegrationColumn[]) => void }) {
  const [hovered, setHovered] = useState<number>()
  const rows = texts.map((text) => Array.from(text))
  const covered = starts.length + widthOf(columns)
  const length = Math.max(covered, ...rows.map((row) => row.length))
  const parts = [{ kind: 'prefix', width: starts.length }, ...columns.map((one) => ({ ...one, kind: one.name ? 'column' : 'filler' })), { kind: 'rest', width: length - covered }]
  const positionOf = ({ clientX, currentTarget }: MouseEvent) => {
    const { left, width } = currentTarget.getBoundingClientRect()
    return Math.round(((clientX - left) / width) * length)
  }
  return (
    <div className="builder-marker" tabIndex={0} role="group" aria-label={t('builder.layout.marker', { name })}>
      <div
        role="presentation" style={{ width: `${length}ch` }} title={hovered === undefined ? undefined : t('builder.layout.position', { n: hovered + 1 })}
        onMouseMove={(event) => setHovered(positionOf(event))} onMouseLeave={() => setHovered(undefined)}
        onClick={(event) => onChange(toggleBoundary(columns, positionOf(event) - starts.length))}
      >
        {parts.map(({ kind, width = 0, ...part }, i) => {
          const from = widthOf(parts.slice(0, i))
          return width > 0 && (
            <div key={i} data-kind={kind} style={{ width: `${width}ch` }}>
              <b>{'name' in part && part.name}</b>
              {rows.map((row, n) => <span key={n}>{row.slice(from, from + width).join('')}</span>)}
            </div>
          )
        })}
        {hovered !== undefined && <i style={{ left: `${hovered}ch` }} />}
      </div>
    </div>
  )
}
