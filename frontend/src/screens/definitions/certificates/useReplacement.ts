// A new certificate with the name of an existing one renews that.
import { useQuery } from '@tanstack/react-query'
import { getAt, isObject } from '../../../api/pointer'
import { allDefinitions } from '../../../api/queries'
import type { Definition } from '../../../api/types'
import type { Editing, Subject } from '../useEdit'

export interface Replacement {
  /** The existing definition that the edit replaces, if any. */
  replaced?: Definition
  /** The edit as it is reviewed and saved. It retains the settings that the form does not set. */
  saved: Editing
}

export function useReplacement({ cluster, kind, stored }: Subject, editing: Editing): Replacement {
  const applies = kind.name === 'certificate' && !stored
  const existing = useQuery({ queryKey: ['c', cluster.id, 'replaceable'], enabled: applies, queryFn: ({ signal }) => allDefinitions(cluster.id, 'certificate', signal) }).data
  const replaced = applies ? existing?.find((one) => one.name === editing.edit.name.trim()) : undefined
  if (!replaced || !isObject(editing.spec)) return { saved: editing }
  const retained = ['default', 'description'].map((name) => [name, getAt(replaced.spec, [name])] as const).filter(([, value]) => value !== undefined)
  const spec = { ...Object.fromEntries(retained), ...editing.spec }
  return { replaced, saved: { ...editing, spec, edit: { ...editing.edit, base: replaced.spec, version: replaced.version } } }
}
