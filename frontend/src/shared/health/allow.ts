/** A spec with further allowed addresses. It is undefined if a variable supplies the list, which must not be replaced. */
export function withAllowed(spec: Readonly<Record<string, unknown>>, addresses: readonly string[]): Record<string, unknown> | undefined {
  const allow: unknown = spec.allow ?? []
  return Array.isArray(allow) ? { ...spec, allow: [...new Set<unknown>([...(allow as unknown[]), ...addresses])] } : undefined
}
