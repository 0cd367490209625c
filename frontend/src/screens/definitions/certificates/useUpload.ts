// Has a node convert uploaded files. They and their password stay in memory; the form gets only the encrypted key.
import { useMutation } from '@tanstack/react-query'
import { useEffect, useEffectEvent } from 'react'
import { base64Of } from '../../../api/base64'
import type { OpenedFile } from '../../../api/files'
import * as api from '../../../api/operations'
import { getAt } from '../../../api/pointer'
import type { CertificateFile, CertificateUpload, UploadedCertificate } from '../../../api/types'
import { useForm } from '../../../shared/form/context'
import { pickFiles } from '../../../shared/ui/file'
import { notify } from '../../../shared/ui/notice'
import { useSettled } from '../../../shared/ui/useSettled'
import { t } from '../../../text'

export interface Target {
  cluster: string
  /** The definition's name. If it is empty, the node proposes one. */
  name: string
  onName: (name: string) => void
}

export interface Upload {
  files: CertificateFile[]
  result: UploadedCertificate | undefined
  error: Error | null
  pending: boolean
  pick: () => void
  remove: (name: string) => void
  unlock: (password: string) => void
}

const maxFileSize = 512 << 10

const encoded = async (file: OpenedFile): Promise<CertificateFile> => ({ name: file.name, content: base64Of(new Uint8Array(await (await file.content()).arrayBuffer())) })

export function useUpload({ cluster, name, onName }: Target): Upload {
  const { spec, stored, change } = useForm()
  const read = useMutation({ gcTime: 0, mutationFn: (body: CertificateUpload) => api.readCertificateFiles(cluster, { body }) })
  // The user has since edited the text or discarded the changes.
  const outdated = read.data?.certificate !== undefined && read.data.certificate !== getAt(spec, ['certificate'])
  const { files = [], password = '' } = outdated ? {} : read.variables ?? {}
  const result = outdated ? undefined : read.data
  // A field that the files no longer provide returns to its stored value.
  const apply = (next: UploadedCertificate) => {
    for (const field of ['certificate', 'key'] as const) {
      if (next[field] !== undefined || result?.[field] !== undefined) change([field], next[field] ?? getAt(stored, [field]))
    }
    if (name === '' && next.name) onName(next.name)
  }
  const send = (next: CertificateFile[], nextPassword = password) => {
    if (next.length > 0) return read.mutate({ name, files: next, password: nextPassword }, { onSuccess: apply })
    read.reset()
    return apply({})
  }
  // The encrypted key is valid for one name only.
  const rename = useEffectEvent((to: string) => {
    if (files.length > 0 && to !== '' && to !== result?.name) send(files)
  })
  const settledName = useSettled(name, 200)
  useEffect(() => rename(settledName), [settledName])
  const add = async (picked: OpenedFile[]) => {
    const large = picked.find((file) => file.size > maxFileSize)
    if (large) return notify(t('certificate.tooLarge', { file: large.name }), true)
    const added = await Promise.all(picked.map(encoded))
    return send([...files.filter((file) => !added.some((one) => one.name === file.name)), ...added])
  }
  return {
    files, result, error: read.error, pending: read.isPending,
    pick: () => pickFiles({ title: t('certificate.upload'), multiple: true }, (opened) => add(opened.files)),
    remove: (removed) => send(files.filter((file) => file.name !== removed)),
    unlock: (entered) => send(files, entered),
  }
}
