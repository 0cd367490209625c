import { getAt } from '../../../api/pointer'
import { useDefinition } from '../../../api/queries'
import type { Cluster } from '../../../api/types'
import { useForm } from '../../../shared/form/context'
import { isBinding, plainSpec } from '../../../shared/values/binding'
import { textAt } from './points'

/** A field of the draft, with a variable resolved; null while that is not known. */
function useResolved(cluster: Cluster, ...at: string[]): unknown {
  const value = getAt(useForm().spec, at)
  const variable = useDefinition(cluster.id, 'variable', isBinding(value) ? value.var : '', isBinding(value))
  return isBinding(value) ? getAt(variable.data?.spec, ['value']) ?? null : value
}

/**
 * The device that a channel's draft refers to. `connection` is '' unless it exists, and `unit` is undefined
 * unless it is valid. `owner` is the only node that can use the connection, and `node` the one that polls; both can be ''.
 */
export function useDevice(cluster: Cluster) {
  const { spec, names } = useForm()
  const connection = names('outgoing')?.find((name) => name === textAt(spec, 'connection')) ?? ''
  const owner = textAt(plainSpec(useDefinition(cluster.id, 'outgoing', connection, connection !== '').data), 'modbus', 'serial', 'node')
  const node = textAt(useResolved(cluster, 'nodes')).replace(/^(all|one)$/, '')
  const unit = useResolved(cluster, 'modbus', 'unit')
  return { connection, owner, node: owner || node, unit: unit === undefined ? 0 : Number.isInteger(unit) ? Number(unit) : undefined }
}
