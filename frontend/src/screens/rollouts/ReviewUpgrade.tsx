// The members and versions of each cluster, before an upgrade starts or continues.
import { Button } from '@mantine/core'
import { useMutation, useQueries, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { InterruptChoice } from '../../shared/nodes/Work'
import { Failed } from '../../shared/ui/states'
import { chooseBinaries } from '../../shared/upgrade/binaries'
import { t } from '../../text'
import { messageOf } from './progress'
import { candidatesOf, once, ReviewDialog, type ReviewProps, ReviewSection } from './Review'
import { startWaves } from './runs'
import { chosenBinaries, membersOf, upgradeStep } from './upgrade'

export function ReviewUpgrade(props: ReviewProps) {
  const { rollout, onClose } = props
  const queries = useQueryClient()
  const [interrupt, setInterrupt] = useState(false)
  const candidates = candidatesOf(props, 'admin')
  const members = useQueries({ queries: candidates.map(({ target, cluster }) => ({ ...once, queryKey: ['review', 'upgrade', target.cluster], enabled: !!cluster, queryFn: () => membersOf(target.cluster) })) })
  const choose = useMutation({ mutationFn: async () => { chosenBinaries.set(rollout.id, await chooseBinaries()) } })
  const rows = candidates.map((candidate, i) => {
    const { data, error, isFetching = false } = members[i] ?? {}
    const obstacle = candidate.obstacle ?? (error ? messageOf(error) : undefined)
    return { candidate, members: data ?? [], loading: isFetching, obstacle, cluster: obstacle === undefined ? candidate.cluster : undefined }
  })
  const uploads = rows.some((row) => row.cluster && !row.candidate.target.changed)
  const missing = uploads ? (rollout.binaries ?? []).filter(({ name }) => !chosenBinaries.get(rollout.id)?.some((one) => one.name === name)) : []
  const chosen = rows.flatMap((row) => row.cluster ?? [])
  const start = () => {
    const steps = new Map(rows.map((row) => [row.candidate.target.cluster, row.cluster ? upgradeStep(row.cluster, interrupt) : row.obstacle ?? '']))
    startWaves(rollout, queries, steps)
  }
  return (
    <ReviewDialog title={rollout.name} action={t('rollout.upgradeN', { n: chosen.length })} chosen={chosen} candidates={candidates} ready={missing.length === 0 && !rows.some((row) => row.loading)} onConfirm={start} onClose={onClose}>
      <p>{t('rollout.upgrade.help')}</p>
      <InterruptChoice checked={interrupt} onChange={setInterrupt} />
      {missing.length > 0 && (
        <div className="box warn row wrap" role="status">
          <span className="grow">{t('rollout.chooseAgain')} <code>{missing.map((one) => one.name).join(', ')}</code></span>
          <Button variant="default" onClick={() => choose.mutate()}>{t('upgrade.choose')}</Button>
        </div>
      )}
      {choose.isError && <Failed error={choose.error} />}
      {rows.map((row) => (
        <ReviewSection key={row.candidate.target.cluster} of={row.candidate} loading={row.loading} obstacle={row.obstacle}>
          {row.candidate.target.changed && <p>{t('rollout.checkOnly')}</p>}
          {row.cluster?.unsupported && <div className="box warn">{t('unsupported.next', { next: row.cluster.unsupported.next, version: row.cluster.unsupported.version })} {t('unsupported.work')}</div>}
          {row.members.map((one) => <div key={one.id}><strong>{one.name}</strong> {one.version} · {one.platform} {one.obstacle && <span className="bad">{one.obstacle}</span>}</div>)}
        </ReviewSection>
      ))}
    </ReviewDialog>
  )
}
