// The demo's traffic is controlled through its job, so roles, audit and the CLI apply as for any run.
import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { runToEnd } from '../jobs/queries'

export const trafficJob = 'demo.traffic'

/** When the traffic stops, according to the job's last successful run; 0 if it never ran. */
export const useTrafficEnd = (cluster: string) =>
  useQuery({
    queryKey: ['c', cluster, 'demo-traffic'], refetchInterval: 5_000,
    queryFn: async ({ signal }) => {
      const runs = await api.listRuns(cluster, { job: trafficJob, state: ['done'], limit: 1 }, { signal })
      return Date.parse(/"until":\s*"([^"]+)"/.exec(runs.items?.[0]?.output ?? '')?.[1] ?? '') || 0
    },
  })

/** Sends traffic for the given time; 0 stops it. */
export async function setTraffic(cluster: string, seconds: number): Promise<void> {
  const run = await runToEnd(cluster, trafficJob, { payload: { seconds } })
  if (run.state !== 'done') throw new Error(run.reason ?? run.state)
}
