// Lines of a log, the newest at the end; only those in sight are in the page. While it is
// followed and nobody has scrolled up, the end stays in sight.
import { Button } from '@mantine/core'
import { useVirtualizer } from '@tanstack/react-virtual'
import { useEffect, useLayoutEffect, useRef, useState } from 'react'
import { flushSync } from 'react-dom'
import { t } from '../../text'
import type { Line } from './log'
import type { LogFilter } from './queries'
import { Row } from './Row'

interface Props {
  cluster: string
  lines: readonly Line[]
  follow: boolean
  /** Adds the lines before these; undefined when there are none. */
  older: (() => Promise<void>) | undefined
  /** Narrows the filter to what was clicked. */
  only: (change: LogFilter) => void
}

const lineHeight = 22

export function Lines({ cluster, lines, follow, older, only }: Props) {
  const scroll = useRef<HTMLDivElement>(null)
  const atEnd = useRef(true)
  const [loading, setLoading] = useState(false)
  const [open, setOpen] = useState<ReadonlySet<number>>(new Set())
  const toggle = (id: number, index: number) => {
    flushSync(() => setOpen(new Set(open.has(id) ? [...open].filter((one) => one !== id) : [...open, id])))
    scroll.current?.querySelector(`[data-index="${index}"]`)?.scrollIntoView({ block: 'nearest' })
  }
  const rows = useVirtualizer({ count: lines.length, getScrollElement: () => scroll.current, estimateSize: () => lineHeight, overscan: 20, getItemKey: (i) => lines[i]?.id ?? i })
  const last = lines.at(-1)?.id
  const first = lines[0]?.id
  const before = useRef(first)
  const reading = open.size > 0 // new lines must not push an expanded entry out of view
  useEffect(() => { if (follow && atEnd.current && !reading) rows.scrollToIndex(lines.length - 1, { align: 'end' }) }, [follow, reading, last, rows, lines.length])
  // What was in sight stays there when older lines come above it.
  useLayoutEffect(() => {
    const added = (before.current ?? 0) - (first ?? 0)
    before.current = first
    if (added > 0) rows.scrollToIndex(added, { align: 'start' })
  }, [first, rows])
  const more = () => {
    setLoading(true)
    void older?.().finally(() => setLoading(false))
  }
  const look = () => {
    const box = scroll.current
    if (box) atEnd.current = box.scrollHeight - box.scrollTop - box.clientHeight < 2 * lineHeight
  }
  return (
    <>
      <div className="row small quiet log-head">
        <span role="status">{t('logs.count', { n: lines.length })}</span>
        {older && <Button variant="subtle" size="compact-sm" loading={loading} onClick={more}>{t('logs.older')}</Button>}
      </div>
      <div className="scroll log" ref={scroll} tabIndex={0} role="log" aria-live="off" aria-label={t('place.logs')} onScroll={look}>
        <div style={{ height: rows.getTotalSize(), position: 'relative' }}>
          {rows.getVirtualItems().map((item) => {
            const line = lines[item.index]
            return line && (
              <div key={item.key} className="log-line" data-index={item.index} data-level={line.level} data-open={open.has(line.id) || undefined} ref={rows.measureElement} style={{ transform: `translateY(${item.start}px)` }}>
                <Row cluster={cluster} line={line} open={open.has(line.id)} toggle={() => toggle(line.id, item.index)} only={only} />
              </div>
            )
          })}
        </div>
      </div>
    </>
  )
}
