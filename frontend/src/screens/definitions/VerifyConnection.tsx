// Checks how the server of an SQL connection handles types, time zones and transactions.
import { Button } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import * as api from '../../api/operations'
import type { Cluster, Verification } from '../../api/types'
import { Explained } from '../../shared/ui/Cause'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { Failed, Loading } from '../../shared/ui/states'
import { t } from '../../text'

const knownChecks = [
  'autocommit', 'binary', 'boolean', 'commit', 'connect', 'constraint', 'create_table', 'date', 'datetime', 'decimal', 'drop_table', 'float',
  'integer', 'list', 'long_text', 'money', 'null', 'polling', 'procedure', 'rollback', 'text', 'time_zone', 'timestamp', 'uuid', 'varchar',
] as const

/** A newer node can report checks that have no title here. */
function titleOf(check: string): string {
  const known = knownChecks.find((one) => one === check)
  return known ? t(`objects.verify.check.${known}`) : check
}

export function VerifyConnection({ cluster, name }: { cluster: Cluster; name: string }) {
  const verify = useMutation({ mutationFn: () => api.verifyConnection(cluster.id, { name }) })
  return (
    <>
      <Button variant="default" onClick={() => verify.mutate()}>{t('objects.verify.title')}</Button>
      {!verify.isIdle && (
        <Dialog title={t('objects.verify.title')} onClose={verify.reset}>
          <p className="quiet">{t('objects.verify.help')}</p>
          {verify.isPending && <Loading />}
          {verify.isError && <Failed error={verify.error} />}
          {verify.data && <Checks result={verify.data} />}
          <CopyCommand cluster={cluster} words={['ping', name, '--verify']} />
        </Dialog>
      )}
    </>
  )
}

function Checks({ result: { ok, checks } }: { result: Verification }) {
  const failed = checks.filter((check) => !check.ok)
  const passed = checks.filter((check) => check.ok)
  return (
    <>
      <div className={ok ? 'box good' : 'box bad'} role="status">
        {ok ? t('objects.verify.ok') : t('objects.verify.notOk', { failed: failed.length, total: checks.length })}
      </div>
      {failed.map((check) => <div key={check.name} className="remedy"><strong>{titleOf(check.name)}</strong>: <Explained cause={check.cause} text={check.error} /></div>)}
      {passed.length > 0 && <p className="small quiet">{t('objects.verify.passed')}: {passed.map((check) => titleOf(check.name)).join(', ')}</p>}
    </>
  )
}
