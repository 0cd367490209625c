// Whether nodes are given requests: the words for it, and what follows from it.
import type { Node } from '../../api/types'
import { t } from '../../text'

export type Rotation = 'online' | 'draining' | 'maintenance'
export const rotations: Rotation[] = ['online', 'draining', 'maintenance']

export const rotationText = (rotation: string) => (rotations.includes(rotation as Rotation) ? t(`rotation.${rotation as Rotation}`) : rotation)

export const rotationOf = (node: Node): string => (node.drained ? t('rotation.drained') : rotationText(node.rotation))

/** Whether clients would get no answer were these nodes taken out of rotation. */
export function noneLeft(nodes: readonly Node[], without: readonly string[]): boolean {
  return !nodes.some((node) => !without.includes(node.name) && node.ready && node.rotation === 'online')
}

/** The verb of the CLI that gives a node a rotation. */
export const rotationVerb: Record<Rotation, string> = { online: 'online', draining: 'drain', maintenance: 'maintenance' }
