// The health and buffers of a device connection's channels, or of one of them.
import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import * as api from '../../../api/operations'
import { getAt } from '../../../api/pointer'
import { useDefinitions, useNodes, useProblems } from '../../../api/queries'
import { may } from '../../../api/role'
import type { ChannelSummary, Cluster, Definition } from '../../../api/types'
import { useObjectFindings } from '../../../shared/activity/findings'
import { isOnDisk } from '../../../shared/connections/mqttBuffer'
import { causeOf } from '../../../shared/health/describe'
import { ObjectHealth } from '../../../shared/health/HealthMark'
import { href } from '../../../shared/router/router'
import { Panel } from '../../../shared/ui/Panel'
import { Shown } from '../../../shared/ui/states'
import { severityTone, StatusBadge } from '../../../shared/ui/Status'
import { Ago } from '../../../shared/ui/time'
import { plainSpec } from '../../../shared/values/binding'
import { number, span, t } from '../../../text'
import { AddressSpace } from './AddressSpace'
import { namedNode, textAt } from './points'
import { valueText } from './valueText'

interface Props {
  cluster: Cluster
  definition: Definition
}

export function DeviceConnection({ cluster, definition }: Props) {
  const { name: connection } = definition
  const transport = textAt(definition.spec, 'type')
  const channels = useDefinitions(cluster.id, 'channel')
  const [browsing, setBrowsing] = useState(false)
  const own = (all: readonly Definition[]) => all.filter((one) => textAt(one.spec, 'connection') === connection)
  const actions = (
    <>
      {transport === 'opcua' && may(cluster, 'operator') && <Button variant="default" onClick={() => setBrowsing(true)}>{t('devices.browse')}</Button>}
      {may(cluster, 'developer') && <Button component="a" href={href(['c', cluster.id, 'new', 'channel'], { preset: JSON.stringify({ spec: { transport, connection } }) })}>{t('devices.channels.add')}</Button>}
    </>
  )
  return (
    <Panel title={t('devices.readings')} actions={actions}>
      <Shown of={channels}>{(all) => <Channels cluster={cluster} of={definition} channels={own(all)} />}</Shown>
      {browsing && <AddressSpace cluster={cluster} connection={connection} node={namedNode(own(channels.data ?? []).map(plainSpec))} onClose={() => setBrowsing(false)} />}
    </Panel>
  )
}

export const DeviceChannel = ({ cluster, definition }: Props) => <Panel title={t('devices.readings')}><Channels cluster={cluster} channels={[definition]} /></Panel>

/** The buffer of an MQTT channel, if it has one. */
export function BrokerChannel({ cluster, definition }: Props): ReactNode {
  const spec = plainSpec(definition)
  const failed = useNodes(cluster.id).data?.find((one) => one.name === getAt(spec, ['nodes']) && one.state === 'down')
  if (!isOnDisk(spec)) return null
  const form = href(['c', cluster.id, 'd', 'channel', definition.name], { tab: 'form' })
  const change = may(cluster, 'developer') && <Button variant="default" component="a" href={form}>{t('mqtt.node.change')}</Button>
  return (
    <>
      {failed && <div className="box warn small row"><span className="grow">{t('mqtt.node.down', { node: failed.name })}</span>{change}</div>}
      <DeviceChannel cluster={cluster} definition={definition} />
    </>
  )
}

/** `of` is the connection whose page this is. A channel's own page already lists its findings. */
function Channels({ cluster, channels, of }: { cluster: Cluster; channels: readonly Definition[]; of?: Definition }) {
  const consumers = useQuery({ queryKey: ['c', cluster.id, 'consumers'], queryFn: ({ signal }) => api.listConsumers(cluster.id, {}, { signal }), refetchInterval: 2_000 })
  const findingsOf = useObjectFindings(cluster, 'channel')
  // Problems include what the finding of a connection covers.
  const problems = useProblems(cluster.id).data?.filter((one) => one.kind === 'channel') ?? []
  if (channels.length === 0) return <p className="quiet">{t('devices.channels.none')}</p>
  const units = textAt(of?.spec, 'type') === 'modbus'
  const row = (channel: Definition, status: ChannelSummary | undefined) => {
    const spec = plainSpec(channel)
    const findings = findingsOf(channel.name, spec)
    const causes = findings.map(causeOf)
    const gaps = findings.filter((one) => one.condition === 'readings_lost').map(causeOf)
    const reasons = distinct([...causes, ...problems.filter((one) => one.name === channel.name).map((one) => one.reason), status?.reason ?? ''])
    const health = reasons.length > 0 ? <StatusBadge tone={severityTone(findings[0]?.severity ?? 'warning')} /> : <ObjectHealth findings={findings} />
    return (
      <tbody key={channel.name}>
        <tr>
          {of && <td><a href={href(['c', cluster.id, 'd', 'channel', channel.name])}>{channel.name}</a></td>}
          {units && <td>{valueText(getAt(spec, ['modbus', 'unit']) || (getAt(plainSpec(of), ['modbus', 'unit']) ?? 1))}</td>}
          <td>{getAt(spec, ['enabled']) === false ? <StatusBadge tone="stopped" label={t('objects.disabled')} /> : health}</td>
          <td>{status?.nodes.filter((one) => one.state !== 'standby').map((one) => one.node).join(', ') || '–'}</td>
          <td>{isOnDisk(spec) ? t('devices.buffer.disk') : <span className="warn-text">{t('devices.buffer.memory')}</span>}</td>
          <td>{waiting(status)}</td>
          <td className="whole">{status?.last_message ? <Ago at={status.last_message} /> : '–'}</td>
        </tr>
        {reasons.filter((reason) => of || !causes.includes(reason)).map((reason) => <tr key={reason} className="device-reason"><td colSpan={7} className="small warn-text">{gaps.includes(reason) && `${t('health.label.readings_lost')}: `}{reason}</td></tr>)}
      </tbody>
    )
  }
  return (
    <Shown of={consumers}>
      {(all) => (
        <table className="plain">
          <thead>
            <tr>
              {of && <th>{t('messages.channel')}</th>}{units && <th>{t('devices.unitId')}</th>}
              <th>{t('column.state')}</th><th>{t('devices.node')}</th><th>{t('devices.buffer')}</th><th>{t('devices.buffer.waiting')}</th><th>{t('queues.last')}</th>
            </tr>
          </thead>
          {channels.map((channel) => row(channel, all.channels.find((one) => one.channel === channel.name)))}
        </table>
      )}
    </Shown>
  )
}

/** Omits texts that are part of another. */
const distinct = (texts: string[]) => [...new Set(texts)].filter((text) => text !== '' && !texts.some((other) => other !== text && other.includes(text)))

function waiting(status: ChannelSummary | undefined): string {
  if (!status) return '–'
  if (!status.backlog) return t('devices.buffer.unknown')
  const { messages, oldest_seconds: age } = status.backlog
  return messages > 0 && age ? t('devices.buffer.oldest', { n: messages, age: span(age) }) : number(messages)
}
