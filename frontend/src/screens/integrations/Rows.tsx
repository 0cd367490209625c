// The rows of an integration's tables. They load on demand, because each read queries the database and is audited.
import { Button, Select, TextInput } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import * as api from '../../api/operations'
import type { Cluster, IntegrationRows, IntegrationSummary } from '../../api/types'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Panel } from '../../shared/ui/Panel'
import { Shown } from '../../shared/ui/states'
import { t } from '../../text'

interface Props {
  cluster: Cluster
  of: IntegrationSummary
  open: boolean
  onOpen: () => void
}

export function Rows({ cluster, of: { name, last }, open, onOpen }: Props): ReactNode {
  const [target, setTarget] = useState('')
  const [typed, setTyped] = useState('')
  const [key] = useDebouncedValue(typed.trim(), 400)
  const rows = useQuery({
    queryKey: ['integration-rows', cluster.id, name, target, key, last?.id, last?.state], enabled: open, gcTime: 0, staleTime: Infinity, retry: false,
    queryFn: ({ signal }) => api.listIntegrationRows(cluster.id, { name, target, key, limit: 20 }, { signal }),
  })
  const [known, setKnown] = useState<IntegrationRows>() // the filters remain while a query runs or fails
  if (rows.data && rows.data !== known) setKnown(rows.data)
  if (!open) return <Panel title={t('rows.title')} actions={<Button variant="default" onClick={onOpen}>{t('rows.show')}</Button>}><p className="quiet">{t('rows.help')}</p></Panel>
  const actions = (
    <div className="row wrap">
      {known && known.targets.length > 1 && <Select aria-label={t('rows.target')} allowDeselect={false} data={known.targets} value={target || known.target} onChange={(next) => { setTarget(next ?? ''); setTyped('') }} />}
      {known?.key && <TextInput aria-label={t('rows.find', { name: known.key })} placeholder={t('rows.find', { name: known.key })} value={typed} onChange={(event) => setTyped(event.currentTarget.value)} />}
      <CopyCommand cluster={cluster} words={['integrations', 'rows', name, ...(target ? ['--target', target] : []), ...(key ? ['--key', key] : [])]} />
      <Button variant="default" loading={rows.isFetching} onClick={() => void rows.refetch()}>{t('rows.reload')}</Button>
    </div>
  )
  return <Panel title={t('rows.title')} actions={actions}><Shown of={rows}>{(of) => <Table of={of} />}</Shown></Panel>
}

function Table({ of: { table, missing, columns, rows, more } }: { of: IntegrationRows }) {
  if (rows.length === 0) return <p className="quiet">{t(missing ? 'rows.missing' : 'rows.none', { name: table })}</p>
  return (
    <>
      <div className="integration-rows" role="region" tabIndex={0} aria-label={table}>
        <table className="plain">
          <thead><tr>{columns.map((column) => <th key={column}>{column}</th>)}</tr></thead>
          <tbody>{[...rows.entries()].map(([line, row]) => <tr key={line}>{columns.map((column, i) => <td key={column}>{row[i]}</td>)}</tr>)}</tbody>
        </table>
      </div>
      <p className="quiet small">{t(more ? 'rows.more' : 'rows.all', { name: table, n: rows.length })}</p>
    </>
  )
}
