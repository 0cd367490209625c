// The state of fixing one failure group in the editor: the failing line, the trial and the resend.
import { useMutation } from '@tanstack/react-query'
import { useMemo, useState } from 'react'
import type { Cluster, FailureGroup, Trial } from '../../api/types'
import type { Marker } from '../../shared/code/types'
import { lineOf } from '../../shared/messages/fix'
import { failuresUntil } from '../../shared/messages/listed'
import { groupsAt, useFailureGroups } from '../../shared/messages/queries'
import { newKey } from '../../shared/messages/sendAll'
import { useResend } from '../../shared/messages/useResend'
import { errorText } from '../../shared/messages/words'
import { type Files, type InForce, textOf } from '../../shared/packages/files'
import { useSource } from '../../shared/packages/queries'
import { go } from '../../shared/router/router'
import { notify } from '../../shared/ui/notice'
import { t } from '../../text'
import { locate } from './locate'
import { tryPackage } from './queries'

export type FileMarker = Marker & { file: string }

export type Fix = ReturnType<typeof useFix>

/** Without a cause, the result has no group and nothing is requested. */
export function useFix(cluster: Cluster, name: string, now: InForce | undefined, files: Files, cause: string | undefined) {
  const groups = useFailureGroups(cluster, { cause: cause ?? '' }, !!cause)
  const group = groups.data?.items[0]
  const failed = useFailedLine(cluster, now, files, group)
  const trial = useMutation({ mutationFn: async (live: boolean) => ({ result: await tryPackage(cluster.id, { package: { name, files }, message: group?.sample.id ?? '', live }), files, live }) })
  const result = trial.data?.result
  const tried = useMemo(() => result && markerOf(result, name), [result, name])
  const resending = useResend(cluster)
  const resend = async () => {
    if (!group) return
    const { items, error, stopped } = await resending.start({ query: failuresUntil(group.cause, group.last), key: newKey() }, group.count)
    if (error !== undefined || stopped || items.length === 0 || items.some((one) => one.outcome !== 'done')) return
    notify(t('fix.resent', { n: items.length }))
    go(groupsAt(cluster.id, group.sample.service))
  }
  return { cause, groups, group, trial, resending, resend, marker: result ? tried : failed }
}

/** The failing line in the files as they were opened, which can differ from the version that failed. A deployment clears it. */
function useFailedLine(cluster: Cluster, now: InForce | undefined, files: Files, group: FailureGroup | undefined): FileMarker | undefined {
  const [opened] = useState(files)
  const [deployed] = useState(now?.hash)
  const [first, setFirst] = useState(group) // newer samples must not move the marker
  if (group && !first) setFirst(group)
  const source = useSource(cluster.id, now?.services, first?.source_version).data
  const marker = useMemo(() => {
    const { file, line } = lineOf(first?.sample.place)
    const found = source && file ? locate(textOf(source.files[file]), textOf(opened[file]), Number(line)) : undefined
    return file && found ? { file, line: found, error: errorText(first?.sample.error) } : undefined
  }, [first, source, opened])
  return now?.hash === deployed ? marker : undefined
}

function markerOf(trial: Trial, name: string): FileMarker | undefined {
  const { file, line } = lineOf(trial.place)
  if (!file || trial.package !== name) return undefined
  return { file, line: Number(line), ...(trial.outcome !== 'blocked' && { error: errorText(trial.error) }) }
}
