// An administrator requires or resets the second factor of an account.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { confirmed } from '../../api/role'
import type { Account, Cluster } from '../../api/types'
import { factorState } from '../../shared/secondFactor/state'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { notify } from '../../shared/ui/notice'
import { Failed } from '../../shared/ui/states'
import { TypedName, useTypedName } from '../../shared/ui/TypedName'
import { t } from '../../text'

type Verb = 'require' | 'optional' | 'reset'

export function FactorDialog({ cluster, account, onClose }: { cluster: Cluster; account: Account; onClose: () => void }) {
  const queries = useQueryClient()
  const name = useTypedName(cluster)
  const factor = account.second_factor
  const act = useMutation({
    mutationFn: (verb: Verb) => (verb === 'reset'
      ? api.resetSecondFactor(cluster.id, { name: account.name }, { headers: confirmed(cluster) })
      : api.requireSecondFactor(cluster.id, { name: account.name, body: { required: verb === 'require' } }, { headers: confirmed(cluster) })),
    onSuccess: () => {
      notify(t('account.saved', { name: account.name }))
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      onClose()
    },
  })
  const action = (verb: Verb, help: string) => (
    <div>
      <p className="quiet">{help}</p>
      <div className="row">
        <Button variant="default" disabled={!name.right} loading={act.isPending && act.variables === verb} onClick={() => act.mutate(verb)}>{t(`factor.${verb}`)}</Button>
        <CopyCommand cluster={cluster} words={['accounts', 'second-factor', verb, account.name]} />
      </div>
    </div>
  )
  return (
    <Dialog onClose={onClose} title={t('factor.of', { name: account.name })}>
      <div style={{ display: 'grid', gap: 'var(--sb-3)' }}>
        <div>{t('factor.title')}: <strong>{factorState(factor)}</strong>. {factor?.enrolled && t('factor.codes.left', { count: factor.recovery_codes })}</div>
        <TypedName of={name} />
        {action(factor?.required ? 'optional' : 'require', t('factor.require.help'))}
        {factor?.enrolled && action('reset', t('factor.reset.help'))}
        {act.isError && <Failed error={act.error} />}
      </div>
    </Dialog>
  )
}
