// Tests a saved credential by logging in through the outgoing connections that use it.
import { Button } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { getAt } from '../../api/pointer'
import { useDefinitions } from '../../api/queries'
import type { Cluster, ConnectionTest, Definition } from '../../api/types'
import { Dialog } from '../../shared/ui/Dialog'
import { Loading } from '../../shared/ui/states'
import { t } from '../../text'

interface Outcome {
  name: string
  result?: ConnectionTest
  error?: string | undefined
}

/** It stops at a rejected login, because more attempts could lock the account. */
async function testAll(cluster: string, connections: readonly Definition[]): Promise<Outcome[]> {
  const [first, ...rest] = connections
  if (!first) return []
  const { name, spec } = first
  const outcome: Outcome = await api.testConnection(cluster, { body: { name, spec } })
    .then((result) => ({ name, result, error: result.error }), (error: unknown) => ({ name, error: problemOf(error).detail }))
  return [outcome, ...(outcome.result?.step === 'login' && !outcome.result.ok ? rest.map((one) => ({ name: one.name, error: t('objects.credential.skipped') })) : await testAll(cluster, rest))]
}

const maxTested = 10

export function TestCredential({ cluster, name }: { cluster: Cluster; name: string }) {
  const users = (useDefinitions(cluster.id, 'outgoing').data ?? []).filter(({ spec }) => getAt(spec, ['security']) === name && getAt(spec, ['enabled']) !== false)
  const test = useMutation({ mutationFn: () => testAll(cluster.id, users.slice(0, maxTested)) })
  if (users.length === 0) return null
  return (
    <>
      <Button variant="default" onClick={() => test.mutate()}>{t('objects.credential.test')}</Button>
      {!test.isIdle && (
        <Dialog title={t('objects.credential.test')} onClose={test.reset}>
          <p className="quiet">{t('objects.credential.help', { n: maxTested })}</p>
          {test.isPending && <Loading />}
          {test.data?.map(({ name: connection, result, error }) => (
            <div key={connection} className={result?.ok ? 'box good' : 'box bad'} role="status">
              <strong>{connection}</strong>: {result?.ok ? `${t('objects.credential.ok')} ${result.note ?? ''}` : error}
            </div>
          ))}
        </Dialog>
      )}
    </>
  )
}
