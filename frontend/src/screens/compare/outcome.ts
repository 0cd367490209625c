// What promoting everything would do to each row of the comparison, according to the target.
import { useQuery, type UseQueryResult } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { getAt } from '../../api/pointer'
import type { MergeItem } from '../../api/types'
import { keyOf } from '../../shared/changes/groups'
import { exportOf } from '../../shared/promotion/export'
import { t } from '../../text'
import type { Row } from './compare'

/** The items of a plan by KIND/NAME. A rename is listed under both names. */
export type Outcomes = ReadonlyMap<string, MergeItem[]>

export function useOutcomes(from: string, revision: number, to: string, targetRevision: number, enabled: boolean): UseQueryResult<Outcomes> {
  return useQuery({
    queryKey: ['review', 'outcomes', from, revision, to, targetRevision], enabled, retry: false, gcTime: 0, staleTime: Infinity,
    queryFn: async ({ signal }) => {
      const { request } = await exportOf(from, revision, [])
      // The target compiles the packages that it would copy, and a comparison must not load code there.
      const skip = request.packages?.map((one) => `package/${one.name}`)
      const { items } = await api.planMerge(to, { body: { ...request, answers: { skip } } }, { signal })
      const outcomes = new Map<string, MergeItem[]>()
      for (const item of items) {
        for (const key of [keyOf(item), ...(item.op === 'rename' ? [`${item.kind}/${item.target as string}`] : [])]) outcomes.set(key, [...outcomes.get(key) ?? [], item])
      }
      return outcomes
    },
  })
}

function packageOf(row: Row): string | undefined {
  const name = row.kind === 'service' && getAt((row.a ?? row.b)?.spec, ['package'])
  return typeof name === 'string' ? `package/${name}` : undefined
}

const skippedActions: Record<string, string> = { source_changed: 'copy', both_changed: 'conflict', no_origin: 'conflict' }
const actionOf = (item: MergeItem) => (item.answer === 'skip' ? skippedActions[item.cause] : item.action)

export function outcomeOf(row: Row, outcomes: Outcomes): string {
  const items = (row.parts ?? [row]).flatMap((part) => [part.key, packageOf(part) ?? '']).flatMap((key) => outcomes.get(key) ?? [])
  if (items.some((one) => actionOf(one) === 'conflict')) return t('review.conflict')
  const copied = items.find((one) => actionOf(one) === 'copy')
  if (!copied) return row.b && row.is !== 'same' ? t('review.keep') : ''
  return t(`review.op.${copied.op === 'rename' ? 'rename' : !row.a ? 'delete' : row.b ? 'update' : 'create'}`)
}

/** The keys that promote some rows. An old name stands for its rename, and a deleted service for its package. */
export function selectionOf(rows: Row[], outcomes: Outcomes | undefined): string {
  // The package of an integration stands for its service.
  const keys = rows.flatMap((row) => [row, ...row.parts?.slice(1) ?? []]).map((row) => {
    const rename = outcomes?.get(row.key)?.find((one) => one.op === 'rename')
    return row.a ? row.key : rename ? keyOf(rename) : packageOf(row) ?? row.key
  })
  return [...new Set(keys)].join('\n')
}
