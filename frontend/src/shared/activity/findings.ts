import { useCallback } from 'react'
import type { Cluster, Finding } from '../../api/types'
import { useFindingsOf } from '../health/useHealth'
import { servicesOf } from './summary'

export type FindingsOf = (name: string, spec: unknown) => Finding[]

/**
 * Looks up the findings of an object, the critical ones first. Those of a channel or job include
 * those of its services, where its failed messages are reported.
 */
export function useObjectFindings(cluster: Cluster, kind: string): FindingsOf {
  const own = useFindingsOf(cluster, kind)
  const services = useFindingsOf(cluster, 'service')
  return useCallback((name, spec) => {
    return [...own.get(name) ?? [], ...servicesOf(spec).flatMap((service) => services.get(service) ?? [])]
      .sort((a, b) => Number(b.severity === 'critical') - Number(a.severity === 'critical'))
  }, [own, services])
}
