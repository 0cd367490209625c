import { useQuery } from '@tanstack/react-query'

/** Repeats a request every 2 s. Its latest result is either data or an error, which stays during the next attempt. */
export function usePoll<T>(queryKey: unknown[], enabled: boolean, request: (signal: AbortSignal) => Promise<T>) {
  const poll = useQuery<{ data?: T; error?: Error }>({
    queryKey, enabled, refetchInterval: 2_000, gcTime: 0,
    queryFn: ({ signal }) => request(signal).then((data) => ({ data }), (error: Error) => ({ error })),
  })
  return { ...(enabled && poll.data), at: poll.dataUpdatedAt }
}
