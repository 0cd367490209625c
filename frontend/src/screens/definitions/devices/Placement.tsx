// Chooses the node that reaches a device, and its serial port.
import { problemOf } from '../../../api/http'
import * as api from '../../../api/operations'
import { getAt } from '../../../api/pointer'
import { useNodes } from '../../../api/queries'
import type { Cluster } from '../../../api/types'
import { useForm } from '../../../shared/form/context'
import { Summarized } from '../../../shared/ui/Cause'
import { t } from '../../../text'
import { textAt } from './points'
import { useDevice } from './useDevice'
import { usePoll } from './usePoll'

function Suggestions({ at, values }: { at: string[]; values: readonly string[] }) {
  const { spec, readOnly, change } = useForm()
  return !readOnly && <div className="chips">{values.map((value) => <button key={value} type="button" className="chip" aria-pressed={textAt(spec, ...at) === value} onClick={() => change(at, value)}>{value}</button>)}</div>
}

const useNodeNames = (cluster: Cluster) => useNodes(cluster.id).data?.map((one) => one.name) ?? []

export function PollingNode({ cluster }: { cluster: Cluster }) {
  const { owner, node } = useDevice(cluster)
  const names = useNodeNames(cluster)
  const unknown = node !== '' && names.length > 0 && !names.includes(node)
  return (
    <>
      {!owner && <Suggestions at={['nodes']} values={names} />}
      <p className={unknown ? 'warn-text small' : 'quiet small'}>{t(unknown ? 'devices.nodes.unknown' : owner ? 'devices.nodes.owner' : node ? 'devices.nodes.named' : 'devices.nodes.any', { node })}</p>
    </>
  )
}

export function SerialNode({ cluster }: { cluster: Cluster }) {
  const { spec } = useForm()
  const at = ['modbus', 'serial', 'node']
  const names = useNodeNames(cluster)
  return (
    <>
      <Suggestions at={at} values={names} />
      {names.length > 1 && getAt(spec, at) === undefined && <p className="warn-text small">{t('devices.line.needsNode')}</p>}
    </>
  )
}

export function SerialPorts({ cluster }: { cluster: Cluster }) {
  const { spec, readOnly } = useForm()
  const node = textAt(spec, 'modbus', 'serial', 'node')
  const known = useNodeNames(cluster).includes(node)
  const ports = usePoll([cluster.id, 'serial-ports', node], known && !readOnly, async (signal) => (await api.listSerialPorts(cluster.id, { name: node }, { signal })).items ?? [])
  if (readOnly) return null
  if (ports.error) return <div className="bad-text small" role="alert"><Summarized summary={t('devices.ports.failed', { node })} text={problemOf(ports.error).detail} /></div>
  if (ports.data?.length) return <Suggestions at={['modbus', 'serial', 'device']} values={ports.data} />
  return <p className="quiet small" role="status">{t(!known ? 'devices.ports.needs' : ports.data ? 'devices.ports.none' : 'state.loading', { node })}</p>
}
