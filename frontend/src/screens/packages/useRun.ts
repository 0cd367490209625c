// The state of the Run tab: the selected service, its sample input and the last trial.
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { readJSON, writeJSON } from '../../api/json'
import type { CheckedService, Cluster } from '../../api/types'
import { exampleOf } from '../../shared/activity/example'
import type { Files } from '../../shared/packages/files'
import { t } from '../../text'
import { type Check, tryPackage } from './queries'

export type Run = ReturnType<typeof useRun>

/** Sample input can contain secrets, so it is not stored with the draft. */
export function useRun(cluster: Cluster, name: string, files: Files, check: Check) {
  // A draft that does not compile declares no services, so the last known ones remain selectable.
  const [services, setServices] = useState<CheckedService[]>([])
  const { checked } = check
  if (checked && (checked.ok || checked.services.length > 0) && checked.services !== services) setServices(checked.services)
  const [selected, setSelected] = useState<string>()
  const [samples, setSamples] = useState<ReadonlyMap<string, string>>(new Map())
  const service = services.find((one) => one.name === selected) ?? services[0]
  const serviceName = service?.name ?? ''
  const text = samples.get(serviceName) ?? writeJSON(exampleOf(service?.input) ?? {}, 2)
  const { input, invalid } = parse(text)
  const trial = useMutation({ mutationFn: async (live: boolean) => ({ result: await tryPackage(cluster.id, { package: { name, files }, service: serviceName, input, live }), files, live }) })
  // A result belongs to its service and input. Otherwise its live button would run a call that was never tried.
  const clear = () => { if (!trial.isPending) trial.reset() }
  return {
    services, service, text, invalid, trial,
    select: (next: string) => { setSelected(next); clear() },
    setText: (next: string) => { setSamples(new Map(samples).set(serviceName, next)); if (trial.data?.result.outcome === 'blocked') clear() },
    start: () => { if (service && invalid === undefined && !trial.isPending) trial.mutate(false) },
  }
}

function parse(text: string): { input?: unknown; invalid?: string } {
  try {
    return text.trim() === '' ? {} : { input: readJSON(text) }
  } catch (error) {
    return { invalid: t('invoke.notJSON', { why: error instanceof Error ? error.message : '' }) }
  }
}
