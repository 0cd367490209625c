// What the card, the table and the page of a node say about its status.
import type { ReactNode } from 'react'
import type { Finding, Node } from '../../api/types'
import { healthText, ObjectHealth } from '../../shared/health/HealthMark'
import { stateOf } from '../../shared/nodes/node'
import { rotationOf } from '../../shared/nodes/rotation'
import { StateBadge, stateText, StatusBadge } from '../../shared/ui/Status'
import { t } from '../../text'

interface NodeStatusProps {
  node: Node
  findings: readonly Finding[] | undefined
}

/** These conditions have a badge of their own. */
const shown: readonly string[] = ['node_down', 'node_drained']

/** A node that responds shows its health. One that receives no new work also says why. */
export function NodeStatus({ node, findings }: NodeStatusProps): ReactNode {
  const state = stateOf(node)
  const others = findings?.filter((one) => !shown.includes(one.condition))
  const inRotation = node.rotation === 'online'
  const finishing = node.rotation === 'draining' && !node.drained
  return (
    <>
      {state !== 'up' && <StateBadge state={state} />}
      {state === 'up' && (inRotation || !!others?.length) && <ObjectHealth findings={others} />}
      {!inRotation && <> <StatusBadge tone={finishing ? 'waiting' : 'paused'} label={rotationOf(node)} code={node.rotation} /></>}
    </>
  )
}

/** The value by which a table sorts and filters NodeStatus. */
export function nodeStatusText({ node, findings }: NodeStatusProps, complete: boolean): string {
  if (stateOf(node) !== 'up') return stateText(stateOf(node))
  return node.rotation === 'online' ? healthText(findings, complete) : rotationOf(node)
}

export function NodeTags({ node }: { node: Node }): ReactNode {
  return <>{node.leader && <span className="tag">{t('overview.leader')}</span>} {node.local && <span className="tag" title={t('node.local.help')}>{t('node.local')}</span>}</>
}
