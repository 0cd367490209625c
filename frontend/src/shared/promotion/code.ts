// Reads the code of the source cluster's services, and what that code uses.
import { getAt } from '../../api/pointer'
import { admin } from '../../api/queries'
import type { Calls, CheckedPackage, Definition, List, Package, Service, ServiceCall } from '../../api/types'
import { fetchSource } from '../packages/queries'

/** The package version of a service; empty for a compiled service and for other kinds. */
export function hashOf(definition: Definition | undefined): string {
  const hash = definition?.kind === 'service' ? getAt(definition.spec, ['hash']) : undefined
  return typeof hash === 'string' ? hash : ''
}

export interface Code {
  /** The package of a service. */
  packageOf: (service: Definition) => Promise<Package>
  /** What the code of a service names; undefined if that cannot be determined. */
  callsOf: (service: Definition) => Promise<ServiceCall[] | undefined>
}

function memoized<T>(load: (key: string) => Promise<T>): (key: string) => Promise<T> {
  const known = new Map<string, Promise<T>>()
  return (key) => {
    const result = known.get(key) ?? load(key)
    known.set(key, result)
    return result
  }
}

/** `definitions` are those of the source at the promoted revision. Each package is read at most once. */
export function codeOf(from: string, to: string, definitions: readonly Definition[], options: { signal?: AbortSignal }): Code {
  const running = memoized(async (cluster) => new Map((await admin<List<Service>>(cluster, 'services', options)).items.filter((one) => one.running).map((one) => [one.name, one.hash ?? ''])))
  const read = memoized(async (hash): Promise<Package> => {
    const source = await fetchSource(from, definitions.filter((one) => hashOf(one) === hash).map((one) => one.name), hash, options.signal)
    return { name: source.package, files: source.files }
  })
  const check = memoized(async (hash) => (await admin<List<CheckedPackage>>(to, 'services/check', { ...options, method: 'POST', body: { packages: [await read(hash)] } })).items[0])
  return {
    packageOf: (service) => read(hashOf(service)),
    // A cluster that runs this version has already analyzed it. Otherwise the target compiles it, which needs no further role on the source.
    async callsOf(service) {
      const hash = hashOf(service)
      for (const cluster of [from, to]) {
        if ((await running(cluster)).get(service.name) !== hash) continue
        const { known, calls } = await admin<Calls>(cluster, `services/${encodeURIComponent(service.name)}/calls`, options)
        return known ? calls : undefined
      }
      return hash === '' ? undefined : (await check(hash))?.services.find((one) => one.name === service.name)?.calls
    },
  }
}
