// How React Flow draws an element and an edge.
import { BaseEdge, type Edge as FlowEdge, EdgeLabelRenderer, type EdgeProps, Handle, type Node, type NodeProps, Position } from '@xyflow/react'
import { Layers, X } from 'lucide-react'
import { createElement } from 'react'
import { severityOf } from '../../api/findings'
import { titleOf } from '../../shared/health/describe'
import { severityTone, StatusBadge } from '../../shared/ui/Status'
import { number, t } from '../../text'
import { iconOf, kindText, rateText, stateText, trafficText } from './describe'
import { pathOf, type Route } from './geometry'
import type { Edge, Element } from './graph'

export type CardNode = Node<{ element: Element; repeated: boolean; marked: boolean; chosen: boolean; onFocus: () => void }, 'card'>
export type LineEdge = FlowEdge<{ edge: Edge; route: Route; emphasis: 'chosen' | 'dimmed' | undefined }, 'line'>

const toneOf = (edge: Edge): 'failing' | 'active' | 'idle' => (edge.failed ? 'failing' : edge.count ? 'active' : 'idle')

export const ElementIcon = ({ element }: { element: Element }) => createElement(iconOf(element), { size: 16, 'aria-hidden': true })

export function CardShape({ data: { element, repeated, marked, chosen, onFocus } }: NodeProps<CardNode>) {
  const severity = element.findings.length > 0 ? severityOf(element.findings) : element.undefined || element.paused ? 'warning' : undefined
  const label = [`${kindText(element)} ${element.name}`, stateText(element), ...element.findings.map(titleOf)].filter(Boolean)
  return (
    <button
      type="button" className="flow-card" data-kind={element.kind} data-severity={severity} data-off={element.undefined || element.disabled || element.paused} data-marked={marked || undefined}
      aria-pressed={chosen} aria-label={label.join(', ')} title={[...label, element.detail, repeated && t('flow.repeated')].filter(Boolean).join('\n')}
      onFocus={(event) => { if (event.currentTarget.matches(':focus-visible')) onFocus() }}
    >
      <span className="flow-icon"><ElementIcon element={element} />{severity && <StatusBadge tone={severityTone(severity)} iconOnly />}</span>
      <span className="flow-name cut">{element.name}</span>
      <Handle type="target" position={Position.Left} isConnectable={false} />
      <Handle type="source" position={Position.Right} isConnectable={false} />
    </button>
  )
}

export function LineShape({ data }: EdgeProps<LineEdge>) {
  if (!data) return null
  const { edge, route, emphasis } = data
  const tone = toneOf(edge)
  return (
    <>
      <BaseEdge path={pathOf(route)} className="flow-line" data-tone={tone} data-origin={edge.origin} data-emphasis={emphasis} markerEnd={`url(#flow-arrow-${tone})`} interactionWidth={14} />
      {(tone !== 'idle' || !!edge.backlog) && (
        <EdgeLabelRenderer>
          <div className="flow-label" data-emphasis={emphasis} title={trafficText(edge)} aria-hidden style={{ transform: `translate(-50%, -50%) translate(${route.label.x}px, ${route.label.y}px)` }}>
            {rateText(edge)}
            <span>
              {!!edge.failed && <b data-tone="failing"><X size={11} aria-hidden />{number(edge.failed)}</b>}
              {!!edge.backlog && <b><Layers size={11} aria-hidden />{number(edge.backlog)}</b>}
            </span>
          </div>
        </EdgeLabelRenderer>
      )}
    </>
  )
}

export function Arrows() {
  return (
    <svg className="flow-arrows" aria-hidden>
      {['idle', 'active', 'failing'].map((tone) => (
        <marker key={tone} id={`flow-arrow-${tone}`} data-tone={tone} markerUnits="userSpaceOnUse" markerWidth="6" markerHeight="6" refX="6" refY="3" orient="auto"><path d="M0,0 6,3 0,6z" /></marker>
      ))}
    </svg>
  )
}
