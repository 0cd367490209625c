// Sends queries to the type checker's worker, which starts with the first query.
import { dependencyFile, type Files, isText, textOf } from '../../../shared/packages/files'
import { t } from '../../../text'
import type { Queries, Source } from './queries'

/** Includes the download of the worker. Some types take the checker practically forever. */
const timeoutSeconds = 60

let worker: Worker | undefined
const pending = new Set<(error: Error) => void>()

/** Frees the worker's memory and rejects the pending queries. The next query starts a new worker. */
export function stopChecker(reason = t('types.stopped')): void {
  worker?.terminate()
  worker = undefined
  for (const reject of pending) reject(new Error(reason))
}

function start(): Worker {
  const started = new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  started.addEventListener('error', () => { if (worker === started) stopChecker(t('types.notLoaded')) })
  return started
}

export function ask<Q extends keyof Queries>(query: Q, args: Parameters<Queries[Q]>[0]): Promise<ReturnType<Queries[Q]>> {
  return new Promise((resolve, reject) => {
    worker ??= start()
    const { port1, port2 } = new MessageChannel()
    const timer = setTimeout(() => stopChecker(t('types.timeout', { n: timeoutSeconds })), timeoutSeconds * 1000)
    const close = () => {
      clearTimeout(timer)
      pending.delete(fail)
      port1.close()
    }
    const fail = (error: Error) => {
      close()
      reject(error)
    }
    pending.add(fail)
    port1.addEventListener('message', ({ data }: MessageEvent<{ result: ReturnType<Queries[Q]>; error?: string }>) => {
      close()
      if (data.error === undefined) resolve(data.result)
      else reject(new Error(data.error))
    })
    port1.start()
    worker.postMessage({ query, args }, [port2])
  })
}

export function sourceOf(files: Files): Source {
  const own = Object.entries(files).filter(([path, file]) => isText(file) && path !== dependencyFile)
  return { texts: Object.fromEntries(own.map(([path, file]) => [path, textOf(file)])), npm: dependencyFile in files }
}
