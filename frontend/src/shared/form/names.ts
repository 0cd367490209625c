// Names that references may pick from, read kind by kind when a form asks for them.
import { useQueries, useQueryClient } from '@tanstack/react-query'
import { useCallback, useMemo, useRef, useState } from 'react'
import { getAt } from '../../api/pointer'
import { allDefinitions, useKinds } from '../../api/queries'
import type { Cluster } from '../../api/types'
import type { FormContext } from './context'

interface Named {
  name: string
  /** Undefined for the default type. */
  type: unknown
}

export function useNames(cluster: Cluster): FormContext['names'] {
  const schemas = useKinds(cluster.id).data
  const queries = useQueryClient()
  const [kinds, setKinds] = useState<string[]>([])
  const asked = useRef(new Set<string>())
  const answers = useQueries({
    queries: kinds.map((kind) => ({
      queryKey: ['c', cluster.id, 'names', kind],
      queryFn: async ({ signal }: { signal: AbortSignal }) => (await allDefinitions(cluster.id, kind, signal)).map((one): Named => ({ name: one.name, type: getAt(one.spec, ['type']) })),
    })),
  })
  const stamp = answers.map((answer) => answer.dataUpdatedAt).join()
  const known = useMemo(
    () => new Map(kinds.map((kind) => [kind, queries.getQueryData<Named[]>(['c', cluster.id, 'names', kind])])),
    // The stamp stands for the answers, which are new objects each time.
    [kinds, queries, cluster.id, stamp],
  )
  return useCallback(
    (kind, types) => {
      if (!asked.current.has(kind)) {
        asked.current.add(kind)
        // Later, because it may be asked while something is drawn.
        setTimeout(() => setKinds((now) => (now.includes(kind) ? now : [...now, kind])))
      }
      const standard = getAt(schemas?.find((one) => one.name === kind)?.schema, ['properties', 'type', 'default'])
      return known.get(kind)?.filter((one) => !types || types.includes(String(one.type ?? standard))).map((one) => one.name)
    },
    [known, schemas],
  )
}
