// Roll-backs: changes of many definitions at once.
import { ApiError } from '../../api/http'
import { admin } from '../../api/queries'
import type { Applied } from '../../api/types'

export const rollBack = (cluster: string, body: { revision: number; dry_run?: boolean; reason?: string }, headers = {}) =>
  admin<Applied>(cluster, 'rollback', { method: 'POST', body, headers })

/** Whether a refusal says that somebody else changed something meanwhile. */
export const isConflict = (error: unknown) => error instanceof ApiError && error.problem.code === 'conflict'
