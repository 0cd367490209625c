import { useQueryClient } from '@tanstack/react-query'
import { useEffect, useRef, useState } from 'react'
import type { Cluster, Resend } from '../../api/types'
import { resend } from './queries'
import { newKey, sendAll, type Sent } from './sendAll'

export interface Resending {
  /** Undefined until a resend starts. */
  sent: Sent | undefined
  /** The expected number of messages, if it is known. */
  total: number | undefined
  start: (request: Resend, total?: number) => Promise<Sent>
  /** Resends the messages whose outdated records the last resend has held back. */
  sendHeld: () => void
  /** Continues the last resend. Its key prevents a second delivery. */
  resume: () => void
  stop: () => void
  reset: () => void
}

/** Runs a resend and tracks its progress. Unmounting stops it after the current request. */
export function useResend(cluster: Cluster): Resending {
  const [sent, setSent] = useState<Sent>()
  const [total, setTotal] = useState<number>()
  const run = useRef({ stopped: false, shown: true })
  const last = useRef<Resend>(undefined)
  const queries = useQueryClient()
  const stop = () => { run.current.stopped = true }
  useEffect(() => () => { run.current.stopped = true }, [])
  const start = async (request: Resend, expected?: number) => {
    const own = { stopped: false, shown: true }
    run.current = own
    last.current = request
    setTotal(expected)
    const limit = Math.min(Math.max(Math.ceil((expected ?? Infinity) / 20), 10), 100) // about 20 steps of progress
    const paged = request.query ? { ...request, query: { ...request.query, limit } } : request
    const result = await sendAll((body) => resend(cluster, body), paged, (next) => { if (own.shown) setSent(next) }, () => own.stopped)
    void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
    return result
  }
  const sendHeld = () => {
    const ids = sent?.items.filter((one) => one.held).map((one) => one.id) ?? []
    const version = last.current?.version
    void start({ ids, key: newKey(), overwrite_newer: true, ...(version !== undefined && { version }) }, ids.length)
  }
  const resume = () => {
    if (last.current) void start(last.current, total)
  }
  const reset = () => {
    Object.assign(run.current, { stopped: true, shown: false })
    setSent(undefined)
  }
  return { sent, total, start, sendHeld, resume, stop, reset }
}
