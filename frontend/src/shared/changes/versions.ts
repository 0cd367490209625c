// Finds the package versions that a list of changes switches between.
import type { FieldDiff } from '../../api/types'

interface Changed {
  kind: string
  name: string
  diff?: readonly FieldDiff[] | undefined
}

/** A package version, and the services through which its source can be read. */
export interface Version {
  hash: string
  services: string[]
}

export interface VersionChange {
  /** Absent for a new package. */
  before?: Version | undefined
  after: Version
}

const text = (value: unknown) => (typeof value === 'string' ? value : '')

/** One entry per package whose code changes. A package that is deleted entirely has none. */
export function versionChanges(changes: readonly Changed[]): VersionChange[] {
  const services = changes.filter((one) => one.kind === 'service').map(({ name, diff = [] }) => {
    const [hash, inPackage] = ['/hash', '/package'].map((pointer) => diff.find((one) => one.pointer === pointer))
    return { name, before: text(hash?.before), after: text(hash?.after), oldPackage: text(inPackage?.before), newPackage: text(inPackage?.after) }
  })
  const version = (side: 'before' | 'after', hash: string): Version => ({ hash, services: services.filter((one) => one[side] === hash).map((one) => one.name) })
  return [...new Set(services.map((one) => one.after))].filter(Boolean).map((hash) => {
    const own = services.filter((one) => one.after === hash)
    // If every service of the package was renamed, only a deleted one names the previous version.
    const previous = own.find((one) => one.before && !one.oldPackage) ?? services.find((one) => one.oldPackage && one.oldPackage === own[0]?.newPackage)
    return { before: previous && version('before', previous.before), after: version('after', hash) }
  })
}

const shorten = (hash: unknown) => (typeof hash === 'string' ? hash.slice(0, 12) : hash)

/** The differences of a definition, with package versions abbreviated as on the other screens. */
export const withShortHashes = ({ kind, diff = [] }: Omit<Changed, 'name'>): FieldDiff[] =>
  diff.map((one) => (kind === 'service' && one.pointer === '/hash' ? { ...one, before: shorten(one.before), after: shorten(one.after) } : one))
