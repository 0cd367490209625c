import { Button } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { t } from '../../text'
import { causeText } from '../ui/Cause'
import { notify, notifyFailure } from '../ui/notice'

/** Sends a test notification through a saved notifier. */
export function TestNotifier({ cluster, name }: { cluster: Cluster; name: string }) {
  const test = useMutation({
    mutationFn: () => api.testNotifier(cluster.id, { name }),
    onSuccess: ({ ok, cause, error = '' }) => notify(t(ok ? 'health.test.sent' : 'health.test.failed', { name, error: causeText(cause) ?? error }), !ok),
    onError: notifyFailure,
  })
  return may(cluster, 'operator') && <Button variant="default" loading={test.isPending} onClick={() => test.mutate()}>{t('health.test')}</Button>
}
