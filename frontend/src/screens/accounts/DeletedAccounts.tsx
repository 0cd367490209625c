// Links to the deleted accounts whose tokens or accounts remain.
import { useQuery } from '@tanstack/react-query'
import type { ReactElement } from 'react'
import * as api from '../../api/operations'
import type { Account } from '../../api/types'
import { href } from '../../shared/router/router'
import { t } from '../../text'
import { useAccountAccess, useTokens } from './queries'

export function DeletedAccounts({ cluster, accounts }: { cluster: string; accounts: Account[] }): ReactElement {
  const deletions = useQuery({
    queryKey: ['c', cluster, 'deleted-accounts'],
    queryFn: ({ signal }) => api.listAudit(cluster, { action: 'deleteAccount', outcome: 'done' }, { signal }),
  })
  const deleted = (deletions.data?.items ?? []).map(({ subject = '' }) => subject.replace(/^account\//, ''))
  const creators = (useTokens(cluster).data ?? []).flatMap((token) => [token.created_by ?? '', ...(token.derived_from ?? [])])
  const names = [...new Set([...deleted, ...creators])].filter((name) => !/^(local|node|node .*|)$/.test(name) && !accounts.some((one) => one.name === name))
  return <>{names.map((name) => <Remains key={name} cluster={cluster} name={name} />)}</>
}

function Remains({ cluster, name }: { cluster: string; name: string }): ReactElement | null {
  const access = useAccountAccess(cluster, name)
  if (!access.isSuccess) return null
  const tokens = access.data.held.length + access.data.created.length
  if (tokens === 0 && !access.data.accounts) return null
  return (
    <div className={tokens > 0 ? 'box warn' : 'quiet small'} role="status">
      {t('accounts.deleted', { name, tokens, accounts: access.data.accounts?.length ?? 0 })} <a href={href(['c', cluster, 'accounts'], { account: name })}>{t('credentials.of', { name })}</a>
    </div>
  )
}
