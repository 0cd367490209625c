import { Button } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { may } from '../../api/role'
import type { Cluster, NotifierTest } from '../../api/types'
import { t } from '../../text'
import { causeText } from '../ui/Cause'
import { notify, notifyFailure } from '../ui/notice'

/** Sends a test notification through a saved notifier. With `onResult`, the caller shows a failure. */
export function TestNotifier({ cluster, name, onResult }: { cluster: Cluster; name: string; onResult?: (result: NotifierTest) => void }) {
  const test = useMutation({
    mutationFn: () => api.testNotifier(cluster.id, { name }),
    onSuccess: (result) => {
      const { ok, cause, error = '' } = result
      onResult?.(result)
      if (ok) notify(t('health.test.sent', { name }))
      else if (!onResult) notify(t('health.test.failed', { name, error: causeText(cause) ?? error }), true)
    },
    onError: notifyFailure,
  })
  return may(cluster, 'operator') && <Button variant="default" loading={test.isPending} onClick={() => test.mutate()}>{t('health.test')}</Button>
}
