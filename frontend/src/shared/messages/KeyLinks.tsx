// Business keys, each linked to its timeline.
import type { ReactNode } from 'react'
import type { BusinessKey, Cluster } from '../../api/types'
import { type Key, t } from '../../text'
import { keyAt } from '../router/behind'

const addedKeys: ReadonlyMap<string, Key> = new Map([['run', 'workflows.run'], ['control_id', 'businessKeys.controlId']])

/** Translates the keys that the product adds. Users name all other keys. */
export function keyLabel(name = ''): string {
  const label = addedKeys.get(name)
  return label ? t(label) : name
}

export function KeyLinks({ cluster, keys = [] }: { cluster: Cluster; keys: readonly BusinessKey[] | undefined }): ReactNode {
  const link = ({ name, value }: BusinessKey): ReactNode => (name === 'control_id' ? value : <a href={keyAt(cluster.id, `${name}=${value}`)}>{value}</a>)
  return keys.map((key) => <span key={`${key.name}=${key.value}`}><span className="quiet">{keyLabel(key.name)}</span> {link(key)}</span>)
}
