import { useCallback } from 'react'
import { getAt } from '../../api/pointer'
import type { Cluster, Finding } from '../../api/types'
import { useFindingsOf } from '../health/useHealth'

export type FindingsOf = (name: string, spec: unknown) => Finding[]

/**
 * Looks up the findings of an object, the critical ones first. Those of a channel or job include
 * those of its service, where its failed messages are reported.
 */
export function useObjectFindings(cluster: Cluster, kind: string): FindingsOf {
  const own = useFindingsOf(cluster, kind)
  const services = useFindingsOf(cluster, 'service')
  return useCallback((name, spec) => {
    const service = getAt(spec, ['service'])
    return [...own.get(name) ?? [], ...(typeof service === 'string' && services.get(service)) || []]
      .sort((a, b) => Number(b.severity === 'critical') - Number(a.severity === 'critical'))
  }, [own, services])
}
