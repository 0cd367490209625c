// Shows the warnings of a change before it is saved, in dialogs that have no review step.
import { useQuery } from '@tanstack/react-query'
import { useEffect, useRef, useState } from 'react'
import { writeJSON } from '../../api/json'
import { plan } from '../../api/plan'
import type { PlanRequest } from '../../api/types'

export interface WarningGate {
  warnings: string[]
  /** True while `confirm` waits for the plan. */
  checking: boolean
  /** Calls `save`, unless there are warnings that the user has not seen. Those are shown instead. */
  confirm: (save: () => void) => void
}

/** `open` plans when the dialog opens; `confirm` waits for the first attempt to save, which suits a change that is being typed. */
type When = 'open' | 'confirm'

/** A plan that fails has no warnings, because the save reports the error. */
export function useWarnings(key: readonly unknown[], load: (signal: AbortSignal) => Promise<string[]>, when: When): WarningGate {
  const query = useQuery({ queryKey: ['warnings', ...key], queryFn: ({ signal }) => load(signal).catch((): string[] => []), enabled: when === 'open', gcTime: 0, staleTime: Infinity })
  const [checking, setChecking] = useState(false)
  const open = useRef(true)
  useEffect(() => {
    open.current = true
    return () => { open.current = false }
  }, [])
  const check = async (save: () => void) => {
    setChecking(true)
    const { data } = await query.refetch({ cancelRefetch: false })
    setChecking(false)
    if (open.current && data?.length === 0) save()
  }
  const confirm = (save: () => void) => {
    if (checking) return
    if (query.data) save()
    else void check(save)
  }
  return { warnings: query.data ?? [], checking, confirm }
}

const usePlanWarnings = (cluster: string, request: PlanRequest, when: When): WarningGate =>
  useWarnings([cluster, request], async (signal) => (await plan(cluster, request, signal)).warnings ?? [], when)

/** The warnings of creating or updating definitions. */
export function useSaveWarnings(cluster: string, definitions: readonly { kind: string; name: string; spec: unknown }[], when: When): WarningGate {
  const text = writeJSON(definitions.map(({ kind, name, spec }) => ({ kind, name, spec })))
  return usePlanWarnings(cluster, { documents: [{ name: 'draft.json', text }] }, when)
}

export const useDeleteWarnings = (cluster: string, definitions: readonly { kind: string; name: string }[]): WarningGate =>
  usePlanWarnings(cluster, { documents: [], delete: definitions.map(({ kind, name }) => `${kind}/${name}`) }, 'open')
