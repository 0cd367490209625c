// The variables of an OPC UA channel.
import { Button } from '@mantine/core'
import { useState } from 'react'
import { writeJSON } from '../../../api/json'
import type { Cluster } from '../../../api/types'
import { useForm } from '../../../shared/form/context'
import { t } from '../../../text'
import { AddressSpace, type Selection } from './AddressSpace'
import { Cell } from './Cell'
import { freeName } from './points'
import { cellLabel, PointFaults, PointTable, usePointTable } from './PointTable'
import { useDevice } from './useDevice'

export function Variables({ cluster }: { cluster: Cluster }) {
  const { readOnly } = useForm()
  const table = usePointTable(['opcua', 'nodes'])
  const { points, put } = table
  const { connection, node } = useDevice(cluster)
  const [browsing, setBrowsing] = useState(false)
  const selection: Selection = {
    ids: new Set(points.map((one) => one.source)),
    remove: (id) => put(points.filter((one) => one.source !== id)),
    add: (items, folder) => {
      const next = [...points]
      for (const { id, name } of items) next.push({ name: freeName(folder && freeName(name, next) !== name ? `${folder}.${name}` : name, next), source: id, rules: {} })
      put(next)
    },
  }
  return (
    <>
      {points.length === 0 ? <p className="quiet">{t('devices.variables.none')}</p> : (
        <PointTable
          table={table} columns={['node']}
          renderSource={(point, set) => <td>{typeof point.source === 'string' ? <Cell label={cellLabel('node', point)} value={point.source} onChange={set} /> : <code>{writeJSON(point.source)}</code>}</td>}
        />
      )}
      <PointFaults below="/opcua/nodes" />
      {!readOnly && (
        <div className="row wrap">
          <Button variant="default" disabled={connection === ''} onClick={() => setBrowsing(true)}>{t('devices.browse')}</Button>
          <Button variant="default" onClick={() => table.add({ name: freeName('value', points), source: '', rules: {} })}>{t('devices.variables.add')}</Button>
          {connection === '' && <span className="quiet small">{t('devices.browse.needs')}</span>}
        </div>
      )}
      {browsing && <AddressSpace cluster={cluster} connection={connection} node={node} selection={selection} onClose={() => setBrowsing(false)} />}
    </>
  )
}
