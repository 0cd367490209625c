import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import type { IntegrationCodeRequest } from '../../api/types'
import { t } from '../../text'
import type { Files } from './files'

/** Has the cluster generate a package whose service passes its input to a table, an API or a file. */
export async function fetchStarter(cluster: string, body: IntegrationCodeRequest): Promise<Files> {
  try {
    return (await api.starterCode(cluster, { body })).files
  } catch (error) {
    if ([404, 405].includes(problemOf(error).status)) throw new Error(`${t('state.older')}. ${t('state.older.help')}`, { cause: error })
    throw error
  }
}
