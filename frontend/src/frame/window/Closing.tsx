// The question before the desktop window closes with unsaved input.
import { type ReactNode, useEffect } from 'react'
import { call } from '../../api/http'
import { Confirm } from '../../shared/ui/Confirm'
import { notifyFailure } from '../../shared/ui/notice'
import { useHasUnsaved } from '../../shared/ui/unsaved'
import { t } from '../../text'

/** Chains the reports, so that an earlier one cannot overtake a later one. */
let reported: Promise<unknown> = Promise.resolve()

export function Closing({ asking, onCancel }: { asking: boolean; onCancel: () => void }): ReactNode {
  const unsaved = useHasUnsaved()
  useEffect(() => {
    reported = reported.then(() => call('shell/unsaved', { method: 'PUT', body: { unsaved } })).catch(() => undefined)
  }, [unsaved])
  const close = () => void call('shell/close', { method: 'POST' }).catch(notifyFailure)
  return asking && (
    <Confirm title={t('closing.title')} action={t('closing.close')} dismiss={t('closing.stay')} onConfirm={close} onClose={onCancel}>
      <p>{t('closing.help')}</p>
    </Confirm>
  )
}
