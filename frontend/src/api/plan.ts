import { admin } from './queries'
import type { Plan, PlanRequest } from './types'

/** Returns what a change would do, and its warnings. It saves nothing. */
export const plan = (cluster: string, body: PlanRequest, signal?: AbortSignal) => admin<Plan>(cluster, 'plan', { method: 'POST', body, ...(signal && { signal }) })
