// Restored nodes that are not in the list yet. They are stored, because the result of a setup is shown only once.
import { useSyncExternalStore } from 'react'
import * as z from 'zod/mini'
import type { Cluster } from '../../api/types'
import { read, write } from '../ui/store'

const key = 'restoredNodes'
const shape = z.array(z.object({ cluster: z.string(), node: z.string(), urls: z.array(z.string()) }))

/** `cluster` is the ID of the saved cluster whose backup the node has. */
export type RestoredNode = z.infer<typeof shape>[number]

let nodes: RestoredNode[] | undefined
const listeners = new Set<() => void>()

const stored = (): RestoredNode[] => (nodes ??= read(key, shape, []))

function store(next: RestoredNode[]): void {
  nodes = next
  write(key, next)
  for (const listener of listeners) listener()
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener)
  return () => void listeners.delete(listener)
}

const without = (urls: readonly string[]): RestoredNode[] => stored().filter((one) => !one.urls.some((url) => urls.includes(url)))

export const rememberRestored = (node: RestoredNode): void => store([...without(node.urls), node])

export const forgetRestored = (urls: readonly string[]): void => store(without(urls))

/** The restored nodes whose original is still saved, and whose address no saved cluster has. */
export function useRestored(clusters: readonly Cluster[]): RestoredNode[] {
  const saved = clusters.flatMap((one) => one.urls)
  return useSyncExternalStore(subscribe, stored).filter((one) => clusters.some(({ id }) => id === one.cluster) && !one.urls.some((url) => saved.includes(url)))
}
