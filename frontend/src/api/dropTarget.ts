// Lets a screen or dialog receive all dropped files while it is shown.
import { useEffect, useEffectEvent } from 'react'
import type { Opened } from './files'

type Target = (opened: Opened) => unknown

const targets: Target[] = []

/** The target that appeared last. */
export const dropTarget = (): Target | undefined => targets.at(-1)

export function useDropTarget(receive: Target): void {
  const latest = useEffectEvent(receive)
  useEffect(() => {
    const target: Target = (opened) => latest(opened)
    targets.push(target)
    return () => { targets.splice(targets.indexOf(target), 1) }
  }, [])
}
