import { useEffect, useId, useSyncExternalStore } from 'react'
import { t } from '../../text'

/** The reasons of the mounted notices by ID, oldest first. */
const reasons = new Map<string, string>()
const listeners = new Set<() => void>()

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  return () => { listeners.delete(listener) }
}

function notify(): void {
  for (const listener of listeners) listener()
}

/** Says that a refresh failed. Of several notices with the same reason, only the first is visible. */
export function StaleNotice({ why }: { why: string }) {
  const id = useId()
  useEffect(() => {
    reasons.set(id, why)
    notify()
    return () => {
      reasons.delete(id)
      notify()
    }
  }, [id, why])
  const first = useSyncExternalStore(subscribe, () => [...reasons].find(([, reason]) => reason === why)?.[0])
  return first === id ? <div className="box warn small" role="status">{t('state.old', { why })}</div> : null
}
