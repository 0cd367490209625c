// Roll-backs: changes of many definitions at once.
import { ApiError } from '../../api/http'
import * as api from '../../api/operations'

export const rollBack = (cluster: string, body: { revision: number; dry_run?: boolean; reason?: string }, headers = {}) =>
  api.rollback(cluster, { body }, { headers })

/** Whether a refusal says that somebody else changed something meanwhile. */
export const isConflict = (error: unknown) => error instanceof ApiError && error.problem.code === 'conflict'
