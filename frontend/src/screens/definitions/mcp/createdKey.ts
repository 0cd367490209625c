// Passes a new API key from the form to the page of its channel, once. It exists only in memory.
import { useEffect, useState } from 'react'
import type { Cluster } from '../../../api/types'
import type { TypedCredential } from '../../../shared/send/Credential'

const lifetime = 10 * 60_000

const pending = new Map<string, TypedCredential>()

const ownerOf = (cluster: Cluster) => `${cluster.id} ${cluster.signed_in_as ?? ''}`

function forget(owner: string, key: TypedCredential): void {
  if (pending.get(owner) === key) pending.delete(owner)
}

export function rememberKey(cluster: Cluster, key: TypedCredential): void {
  const owner = ownerOf(cluster)
  pending.set(owner, key)
  setTimeout(() => forget(owner, key), lifetime)
}

/** The key that this user has just created for one of these security definitions. No later component receives it. */
export function useCreatedKey(cluster: Cluster, security: readonly string[]): TypedCredential | undefined {
  const owner = ownerOf(cluster)
  const [key] = useState(() => pending.get(owner))
  const used = key && security.includes(key.security) ? key : undefined
  useEffect(() => {
    if (used) forget(owner, used)
  }, [owner, used])
  return used
}
