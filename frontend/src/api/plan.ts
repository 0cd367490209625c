import * as api from './operations'
import type { PlanRequest } from './types'

/** Returns what a change would do, and its warnings. It saves nothing. */
export const plan = (cluster: string, body: PlanRequest, signal?: AbortSignal) => api.plan(cluster, { body }, { signal })
