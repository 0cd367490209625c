// The rollouts that this page is running, by ID. Any other unfinished rollout waits for the user.
import { useSyncExternalStore } from 'react'

type Runs = ReadonlyMap<string, AbortController>

let runs: Runs = new Map()
const listeners = new Set<() => void>()

export const currentRuns = (): Runs => runs

export function publishRuns(next: Runs): void {
  runs = next
  for (const listener of listeners) listener()
}

function subscribe(changed: () => void): () => void {
  listeners.add(changed)
  return () => listeners.delete(changed)
}

export const useRuns = (): Runs => useSyncExternalStore(subscribe, currentRuns)
