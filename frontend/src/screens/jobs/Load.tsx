// How many calls each hour of the next days has: a map of days and hours, and the busiest in words.
import { useState } from 'react'
import type { Cluster } from '../../api/types'
import { dayOf, hourOf } from '../../shared/jobs/when'
import { href } from '../../shared/router/router'
import { Shown } from '../../shared/ui/states'
import { t, timeAs } from '../../text'
import { type Cell, levelOf, type LoadMap, mapOf } from './load'
import { useLoad } from './queries'

export function Load({ cluster }: { cluster: Cluster }) {
  const load = useLoad(cluster)
  return (
    <section aria-labelledby="load">
      <h2 id="load">{t('jobs.load')}</h2>
      <Shown of={load}>
        {(loads) => {
          const map = mapOf(loads, load.dataUpdatedAt)
          if (map.most === 0) return <p className="quiet">{map.baseline === 0 ? t('jobs.load.none') : t('jobs.load.even', { n: map.baseline })}</p>
          return <div className="load"><HeatMap map={map} /><Busiest cluster={cluster} cells={map.busiest} /></div>
        }}
      </Shown>
    </section>
  )
}

/** "Sun, Mar 28, 02:00–03:00" */
const spanOf = (cell: Cell) => `${dayOf(cell.at)}, ${hourOf(cell.at)}–${hourOf(cell.at + 3_600_000)}`

function HeatMap({ map }: { map: LoadMap }) {
  const [cell, setCell] = useState<Cell>()
  const point = (event: { target: EventTarget }) => {
    const [day, hour] = ((event.target as HTMLElement).dataset.cell ?? '').split(' ').map(Number)
    setCell(map.cells[day ?? -1]?.[hour ?? -1])
  }
  return (
    <div className="load-map">
      <div className="load-cells" role="img" aria-label={t('jobs.load.map', { n: map.days.length, most: map.most })} onMouseOver={point} onMouseLeave={() => setCell(undefined)} style={{ gridTemplateColumns: `34px repeat(${map.days.length}, 1fr)` }}>
        <span />
        {map.days.map((day, i) => <span key={day} className="day" data-first={i % 7 === 0 || undefined}>{i % 7 === 0 ? timeAs(day, { day: 'numeric', month: 'short' }) : ''}</span>)}
        {Array.from({ length: 24 }, (_, hour) => [
          <span key={`h${hour}`} className="hour">{hour % 3 === 0 ? String(hour).padStart(2, '0') : ''}</span>,
          ...map.days.map((day, i) => {
            const one = map.cells[i]?.[hour]
            return <span key={`${day} ${hour}`} className="cell" data-cell={`${i} ${hour}`} data-level={one ? levelOf(one.calls, map) : undefined} />
          }),
        ])}
      </div>
      <div className="load-legend small quiet" aria-hidden>
        0{[0, 1, 2, 3, 4, 5].map((level) => <span key={level} className="cell" data-level={level} />)}{t('jobs.calls', { n: map.most })}
      </div>
      <p className="small quiet">{cell ? <><strong>{spanOf(cell)}</strong> {t('jobs.calls', { n: cell.calls })} {cell.jobs.join(', ')}</> : t('jobs.load.help')}</p>
    </div>
  )
}

function Busiest({ cluster, cells }: { cluster: Cluster; cells: readonly Cell[] }) {
  return (
    <div className="busiest">
      <h3>{t('jobs.load.busiest')}</h3>
      <ol className="plain">
        {cells.map((cell) => (
          <li key={cell.at}>
            {spanOf(cell)} · <strong>{t('jobs.calls', { n: cell.calls })}</strong>
            <div className="small quiet cut">{cell.jobs.slice(0, 3).map((job, i) => <span key={job}>{i > 0 && ', '}<a href={href(['c', cluster.id, 'jobs', job])}>{job}</a></span>)}{cell.jobs.length > 3 && ' …'}</div>
          </li>
        ))}
      </ol>
    </div>
  )
}
