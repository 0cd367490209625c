import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useEffect } from 'react'
import { type Files, isPython, paths } from '../../../shared/packages/files'
import { useSettled } from '../../../shared/ui/useSettled'
import { ask, sourceOf, stopChecker } from './client'
import type { TypeProblem } from './queries'

export interface TypeCheck {
  /** off: the package has no TypeScript. */
  state: 'off' | 'checking' | 'done' | 'failed'
  /** While checking, those of the previous text. */
  problems: TypeProblem[]
  error: string
  retry: () => void
}

const none: TypeProblem[] = []

/** Checks the types of a package shortly after the last keystroke. */
export function useTypeCheck(files: Files): TypeCheck {
  const settled = useSettled(files, 400)
  const enabled = !isPython(settled) && paths(settled).some((path) => /\.m?ts$/.test(path))
  const query = useQuery({
    queryKey: ['types', settled], enabled, retry: false, gcTime: 0, staleTime: Infinity, networkMode: 'always', refetchOnWindowFocus: false, placeholderData: keepPreviousData,
    // Reading the signal makes an unmount cancel the query, so the stopped worker is not stored as its error.
    queryFn: ({ signal }) => (signal.aborted ? none : ask('problems', sourceOf(settled))),
  })
  useEffect(() => () => stopChecker(), [])
  const busy = settled !== files || query.isFetching || query.isPending
  return {
    state: !enabled ? 'off' : busy ? 'checking' : query.isError ? 'failed' : 'done',
    problems: (enabled && query.data) || none, error: query.error?.message ?? '', retry: () => void query.refetch(),
  }
}
