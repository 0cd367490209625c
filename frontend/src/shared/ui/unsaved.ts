// Tracks input that no draft stores, so that closing the window or the browser tab asks first.
import { useEffect, useId, useSyncExternalStore } from 'react'

const owners = new Set<string>()
const listeners = new Set<() => void>()

export const hasUnsaved = (): boolean => owners.size > 0

const warn = (event: BeforeUnloadEvent): void => event.preventDefault()

/** Records whether closing would lose input of one editor. */
export function setUnsaved(owner: string, unsaved: boolean): void {
  if (unsaved === owners.has(owner)) return
  if (unsaved) owners.add(owner)
  else owners.delete(owner)
  if (hasUnsaved()) window.addEventListener('beforeunload', warn)
  else window.removeEventListener('beforeunload', warn)
  for (const listener of listeners) listener()
}

/** Like setUnsaved, for input that lasts as long as its component. */
export function useUnsaved(unsaved: boolean): void {
  const owner = useId()
  useEffect(() => {
    setUnsaved(owner, unsaved)
    return () => setUnsaved(owner, false)
  }, [owner, unsaved])
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  return () => listeners.delete(listener)
}

export const useHasUnsaved = (): boolean => useSyncExternalStore(subscribe, hasUnsaved)
