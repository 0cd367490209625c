// Links from a failure to its code.
import { may } from '../../api/role'
import type { Cluster, Service } from '../../api/types'
import { sourceAt } from '../router/behind'
import { href } from '../router/router'

export interface SourceLine {
  file?: string | undefined
  line?: string | undefined
}

/** Splits a source position such as orders.ts:12. */
export function lineOf(place: string | undefined): SourceLine {
  const [, file, line] = /^(.*?):(\d+)(?::\d+)?$/.exec(place ?? '') ?? []
  return { file, line }
}

/** The package editor at the failing line; undefined if the account cannot edit the service. */
export function fixAt(cluster: Cluster, service: Service | undefined, place: string | undefined, cause: string): string | undefined {
  if (!service?.hash || !may(cluster, service.engine === 'python' ? 'admin' : 'developer')) return undefined
  return href(['c', cluster.id, 'package', service.package], { ...lineOf(place), cause })
}

/** The source view of the version that failed, with the error of the message with this correlation ID. */
export const failedSourceAt = (cluster: string, service: string, place: string, version: string | undefined, cid: string): string =>
  `${sourceAt(cluster, service, place, version)}&cid=${encodeURIComponent(cid)}`
