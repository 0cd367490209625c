// Reads an API's document, and has a node generate a client from it.
import type { Opened } from '../../api/files'
import * as api from '../../api/operations'
import { textOf } from '../../api/text'
import type { GenerateClientRequest } from '../../api/types'
import { t } from '../../text'

export const maxDocumentMiB = 16

export async function readDocument({ files: [file] }: Opened): Promise<{ name: string; text: string }> {
  if (!file || file.size > maxDocumentMiB << 20) throw new Error(t('openapi.tooLarge', { n: maxDocumentMiB }))
  return { name: file.name, text: await textOf(await file.content()) }
}

export const generateClient = (cluster: string, body: GenerateClientRequest, signal?: AbortSignal) =>
  api.generateClient(cluster, { body }, { signal })
