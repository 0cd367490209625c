// What is not as it should be on a node: a definition, or a part of the node or its box.
import { useKinds } from '../../api/queries'
import type { Cluster, OdbProblem } from '../../api/types'
import { href } from '../router/router'
import { definitionLabel } from '../ui/kinds'

export function ProblemName({ cluster, of }: { cluster: Cluster; of: OdbProblem }) {
  const kinds = useKinds(cluster.id)
  const name = definitionLabel(of)
  const isDefined = kinds.data?.some((kind) => kind.name === of.kind)
  return isDefined ? <a href={href(['c', cluster.id, 'd', of.kind, of.name])}>{name}</a> : <>{name}</>
}
