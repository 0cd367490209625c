// Offers the choices of where an MQTT channel stores its messages, and says what the current one means.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { getAt, setAt } from '../../api/pointer'
import { useNodes } from '../../api/queries'
import { t } from '../../text'
import { isBinding } from '../values/binding'
import { bufferPath, isOnDisk } from './mqttBuffer'

interface Props {
  cluster: string
  spec: unknown
  /** Gets the whole spec. Without it, there are no buttons. */
  onChange?: ((spec: unknown) => void) | undefined
}

export function BufferProposal({ cluster, spec, onChange }: Props): ReactNode {
  const all = useNodes(cluster).data ?? []
  const members = all.map((one) => one.name)
  const nodes = getAt(spec, ['nodes']) ?? 'all'
  const node = typeof nodes === 'string' && !['all', 'one'].includes(nodes) ? nodes : ''
  const isShared = getAt(spec, ['mqtt', 'shared_group']) !== undefined
  const isDown = all.some((one) => one.name === node && one.state === 'down')
  // A variable can name a node.
  const lacksNode = node === '' && members.length > 1 && !isBinding(nodes)
  const mustChoose = lacksNode && nodes === 'all' && (getAt(spec, bufferPath) ?? 'auto') === 'auto'
  if (node !== '' && members.length > 0 && !members.includes(node)) return <p className="warn-text small">{t('mqtt.node.unknown', { node })}</p>
  if (!isDown && !mustChoose) return <p className="quiet small">{meaning(spec, node, lacksNode && !isShared)}</p>
  const onNodes = all.filter((one) => !isDown || one.state === 'up').map(({ name }) => ({ label: t('mqtt.buffer.useOn', { node: name }), spec: setAt(spec, ['nodes'], name) }))
  // A shared subscription is meant to run on all nodes.
  const onDisk = isShared && !isDown ? [{ label: t('mqtt.buffer.useOnAll'), spec: setAt(spec, bufferPath, 'disk') }] : onNodes
  const choices = isDown ? onDisk : [...onDisk, { label: t('mqtt.buffer.leave'), spec: setAt(spec, bufferPath, 'memory') }]
  return (
    <div className="box warn small" role="status">
      <p>{isDown ? t('mqtt.node.down', { node }) : t('mqtt.buffer.choose')}</p>
      {onChange && <div className="row wrap">{choices.map((one) => <Button key={one.label} variant="default" onClick={() => onChange(one.spec)}>{one.label}</Button>)}</div>}
    </div>
  )
}

function meaning(spec: unknown, node: string, isElected: boolean): string {
  if (!isOnDisk(spec)) return t('mqtt.buffer.risk')
  if (node !== '') return t('mqtt.node.named', { node })
  return t(isElected ? 'mqtt.node.any' : 'mqtt.buffer.on')
}
