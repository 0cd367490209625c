// What the comparisons of the replicas have shown, and the repair of one that a majority has outvoted.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import * as api from '../../api/operations'
import { confirmed, may } from '../../api/role'
import type { Cluster, ODBComparison, ODBDifference, Status } from '../../api/types'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Failed } from '../../shared/ui/states'
import { t, time } from '../../text'

interface Props {
  cluster: Cluster
  status: Pick<Status, 'cluster'>
  comparison: ODBComparison | undefined
}

export function Comparison({ cluster, status, comparison }: Props): ReactNode {
  const [asking, setAsking] = useState<string>()
  const queries = useQueryClient()
  const repair = useMutation({
    mutationFn: (node: string) =>
      api.repairODB(cluster.id, { body: { node, cluster: status.cluster } }, { headers: confirmed(cluster) }),
    onSuccess: () => setAsking(undefined),
    onSettled: () => void queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  const ask = (node: string): void => {
    repair.reset()
    setAsking(node)
  }
  return (
    <>
      {comparison?.differences.map((one) => <Difference key={one.node} cluster={cluster} difference={one} onRepair={() => ask(one.node)} />)}
      {repair.data && <div className="box good" role="status">{t('odb.repair.done', { node: repair.data.node })} <code>{repair.data.saved}</code></div>}
      {comparison && (
        <p className="quiet">
          {t(comparison.differences.length > 0 ? 'odb.compared' : 'odb.compared.equal', { at: time(comparison.at) })}
          {comparison.missing && ` ${t('odb.compared.missing', { names: comparison.missing.join(', ') })}`}
        </p>
      )}
      {asking !== undefined && (
        <Confirm
          cluster={cluster} title={t('odb.repair', { node: asking })} action={t('odb.repair.go')} busy={repair.isPending}
          aside={<CopyCommand cluster={cluster} words={['odb', 'repair', asking]} />} onConfirm={() => repair.mutate(asking)} onClose={() => setAsking(undefined)}
        >
          <p>{t('odb.repair.help', { node: asking })}</p>
          {repair.isError && <Failed error={repair.error} />}
        </Confirm>
      )}
    </>
  )
}

function Difference({ cluster, difference, onRepair }: { cluster: Cluster; difference: ODBDifference; onRepair: () => void }): ReactNode {
  const { node, outvoted } = difference
  return (
    <div className="box bad" role="alert">
      <strong>{t(outvoted ? 'odb.outvoted' : 'odb.differs', { node, tables: difference.tables.join(', ') })}</strong>
      <p>{t(outvoted ? 'odb.outvoted.help' : 'odb.differs.help')}</p>
      {outvoted && may(cluster, 'admin') && <Button color="red" onClick={onRepair}>{t('odb.repair', { node })}</Button>}
    </div>
  )
}
