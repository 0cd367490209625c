// The drift of every cluster on Home. A cluster is queried again after one of its events, and
// otherwise rarely: a promotion without changes creates no revision that all nodes would report.
import { useQueries, type UseQueryResult } from '@tanstack/react-query'
import { useEffect, useMemo, useState } from 'react'
import * as z from 'zod/mini'
import { problemOf } from '../../api/http'
import { isReadable } from '../../api/reachability'
import type { Cluster } from '../../api/types'
import { fetchDrift, sourceName, summarize, type Summary, summaryKey, summaryShape } from '../../shared/drift/drift'
import { read, write } from '../../shared/ui/store'

const refreshMs = 10 * 60_000
const retryMs = 60_000
/** A browser has six connections to the app, and the user's next click needs some. */
const concurrency = 3
/** After this time, a slow cluster no longer delays the others. */
const slowMs = 3_000
/** Each summary is parsed separately, so that one that cannot be read does not affect the others. */
const storedShape = z.record(z.string(), z.unknown())

export interface HomeDrift {
  summary: Summary | undefined
  /** The name of the latest promotion's source. */
  source: string | undefined
  /** The summary is the last known one. */
  stale: boolean
  error: string | undefined
}

let running = 0
const waiting: (() => void)[] = []

async function queued<T>(request: () => Promise<T>): Promise<T> {
  if (running < concurrency) running++
  else await new Promise<void>((resolve) => { waiting.push(resolve) })
  const response = request()
  await Promise.race([Promise.allSettled([response]), new Promise((resolve) => { setTimeout(resolve, slowMs) })])
  const next = waiting.shift()
  if (next) next()
  else running--
  return response
}

const combine = (results: UseQueryResult<Summary>[]) => results.map(({ data, error }) => ({ data, error: error ? problemOf(error).detail ?? error.message : undefined }))

/** By cluster ID. Summaries are stored, so that an offline cluster has one after a restart of the app. */
export function useDrifts(clusters: readonly Cluster[]): ReadonlyMap<string, HomeDrift> {
  const [stored] = useState(() => read('drift', storedShape, {}))
  const results = useQueries({
    combine,
    queries: clusters.map((cluster) => ({
      queryKey: summaryKey(cluster.id), enabled: isReadable(cluster), staleTime: refreshMs, gcTime: refreshMs, retry: false,
      refetchInterval: ({ state }: { state: { error: unknown } }) => (state.error ? retryMs : refreshMs),
      queryFn: ({ signal }: { signal: AbortSignal }) => queued(() => fetchDrift(cluster.id, signal).then(summarize)),
    })),
  })
  const drifts = useMemo(() => new Map(clusters.map((cluster, i): [string, HomeDrift] => {
    const { data, error } = results[i] ?? {}
    const summary = data ?? summaryShape.safeParse(stored[cluster.id]).data
    const latest = summary?.promotions[0]
    return [cluster.id, { summary, source: latest && sourceName(latest, cluster, clusters), stale: !data || !!error || !isReadable(cluster), error }]
  })), [clusters, results, stored])
  useEffect(() => void write('drift', Object.fromEntries([...drifts].map(([id, one]) => [id, one.summary]))), [drifts])
  return drifts
}
