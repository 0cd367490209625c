import { useQuery } from '@tanstack/react-query'
import { getAt } from '../../api/pointer'
import { allDefinitions } from '../../api/queries'
import type { Definition } from '../../api/types'

const valuesOf = (all: Definition[]): ReadonlyMap<string, unknown> => new Map(all.map((one) => [one.name, getAt(one.spec, ['value'])]))

export const variablesKey = (cluster: string) => ['c', cluster, 'definitions', 'variable']

/** The values of a cluster's variables by name. Only ask a cluster that has the kind. */
export const useVariables = (cluster: string, wanted = true) =>
  useQuery({ queryKey: variablesKey(cluster), enabled: wanted, select: valuesOf, queryFn: ({ signal }) => allDefinitions(cluster, 'variable', signal) })
