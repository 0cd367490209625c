// The fault tolerance of a replicated ODB.
import type { ODBGroup } from './types'

/** How the nodes are that keep the ODB: without a majority changes wait; when none may fail, they soon may. */
export const keepers = (group: Pick<ODBGroup, 'majority' | 'spare'>) => (!group.majority ? 'critical' : group.spare > 0 ? 'ok' : 'warning')

/** Whether they promise less than so many can: one or two never had a node to spare. */
export const fewer = (group: ODBGroup | undefined) => !!group && (!group.majority || (group.spare === 0 && group.members.length > 2))
