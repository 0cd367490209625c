// What is asked of the database.
import * as api from '../../api/operations'

/** A check of the ODB: asked for, never by itself. */
export const checkODB = (cluster: string, signal?: AbortSignal) => api.checkODB(cluster, {}, { signal })
