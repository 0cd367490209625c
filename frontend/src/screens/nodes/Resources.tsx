import type { NodeResources } from '../../api/types'
import { Figure } from '../../shared/ui/Figure'
import { gaugeName, gaugesOf } from './gauges'

function Bar({ used }: { used: number | undefined }) {
  return used === undefined ? null : <span className="node-bar" aria-hidden><span style={{ width: `${Math.min(100, used)}%` }} /></span>
}

/** The compact form, for a card. */
export function Gauges({ resources }: { resources: NodeResources }) {
  return (
    <span className="node-gauges">
      {gaugesOf(resources).map(({ id, value, detail, used }) => (
        <span key={id} data-gauge={id} title={detail}><span className="quiet">{gaugeName(id)}</span><b>{value}</b><Bar used={used} /></span>
      ))}
    </span>
  )
}

export function ResourceTiles({ resources }: { resources: NodeResources }) {
  return (
    <div className="figures">
      {gaugesOf(resources).map(({ id, value, detail, used }) => <Figure key={id} name={gaugeName(id)} more={<>{detail}<Bar used={used} /></>}>{value}</Figure>)}
    </div>
  )
}
