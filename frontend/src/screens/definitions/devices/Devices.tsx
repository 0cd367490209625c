// All Modbus and OPC UA connections, with their health and the channels that read them.
import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { Cpu } from 'lucide-react'
import { type ReactNode, useMemo } from 'react'
import * as api from '../../../api/operations'
import { useDefinitions, useKinds } from '../../../api/queries'
import { may } from '../../../api/role'
import type { Cluster, Definition, Kind } from '../../../api/types'
import { fieldsOfKind } from '../../../shared/form/model'
import { DataTable, type ShownColumn } from '../../../shared/list/DataTable'
import { href } from '../../../shared/router/router'
import { PageHeader } from '../../../shared/ui/PageHeader'
import { Blank, Shown } from '../../../shared/ui/states'
import { Ago } from '../../../shared/ui/time'
import { t } from '../../../text'
import { searchText } from '../columns'
import { useColumns } from '../useColumns'
import { textAt } from './points'
import { isDevice, withProposed } from './proposed'

const protocols = ['opcua', 'modbus'] as const
const connectionColumns = new Set(['name', '.state', 'type', '.target'])
const id = (row: Definition): string => row.name

export default function Devices({ cluster }: { cluster: Cluster }): ReactNode {
  const kinds = useKinds(cluster.id)
  const kind = kinds.data?.find((one) => one.name === 'outgoing')
  const connections = useDefinitions(cluster.id, 'outgoing')
  const add = may(cluster, 'developer') && protocols.map((type) => (
    <Button key={type} component="a" variant={type === 'modbus' ? 'filled' : 'default'} href={href(['c', cluster.id, 'new', 'outgoing'], { preset: JSON.stringify({ spec: withProposed({ type }) }) })}>
      {t(`deviceList.add.${type}`)}
    </Button>
  ))
  const empty = <Blank icon={Cpu} title={t('deviceList.empty')} help={t('deviceList.empty.help')}><div className="row wrap" style={{ justifyContent: 'center' }}>{add}</div></Blank>
  return (
    <div className="page full">
      <PageHeader title={t('place.devices')} help={t('deviceList.help')}>{add}</PageHeader>
      <Shown of={kinds}>
        {() => <Shown of={connections}>{(all) => (kind ? <Table cluster={cluster} kind={kind} connections={all} empty={empty} /> : empty)}</Shown>}
      </Shown>
    </div>
  )
}

function Table({ cluster, kind, connections, empty }: { cluster: Cluster; kind: Kind; connections: Definition[]; empty: ReactNode }) {
  const rows = useMemo(() => connections.filter((one) => isDevice(textAt(one.spec, 'type'))), [connections])
  const fields = useMemo(() => fieldsOfKind(kind), [kind])
  const common = useColumns(cluster, kind, fields)
  const own = useChannelColumns(cluster)
  const columns = useMemo(() => [...common.filter((one) => connectionColumns.has(one.id)), ...own], [common, own])
  return <DataTable name="devices" label={t('place.devices')} rows={rows} columns={columns} id={id} text={searchText} open={(row) => href(['c', cluster.id, 'd', 'outgoing', row.name])} empty={empty} />
}

/** A cell stays empty while its value is unknown. */
function useChannelColumns(cluster: Cluster): ShownColumn<Definition>[] {
  const channels = useDefinitions(cluster.id, 'channel').data
  const consumers = useQuery({ queryKey: ['c', cluster.id, 'consumers'], queryFn: ({ signal }) => api.listConsumers(cluster.id, {}, { signal }), refetchInterval: 5_000 }).data
  return useMemo(() => {
    const lastOfChannel = new Map(consumers?.channels.map((one) => [one.channel, one.last_message]))
    const counts = new Map<string, number>()
    const latest = new Map<string, string>()
    for (const channel of channels ?? []) {
      const connection = textAt(channel.spec, 'connection')
      counts.set(connection, (counts.get(connection) ?? 0) + 1)
      const at = lastOfChannel.get(channel.name)
      const known = latest.get(connection)
      if (at && (!known || Date.parse(at) > Date.parse(known))) latest.set(connection, at)
    }
    return [
      { id: '.channels', title: t('kinds.many.channel'), standard: true, align: 'right', width: 80, value: (row) => channels && (counts.get(row.name) ?? 0) },
      { id: '.last', title: t('deviceList.last'), standard: true, width: 120, value: (row) => latest.get(row.name), show: (row) => latest.has(row.name) && <Ago at={latest.get(row.name)} /> },
    ]
  }, [channels, consumers])
}
