// What the reviews of a promotion, an upgrade and a revert share.
import { Button, Loader, TextInput } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { isOpen } from '../../api/rollouts'
import { may } from '../../api/role'
import type { Cluster, Role, Rollout, RolloutTarget } from '../../api/types'
import { listed } from '../../shared/changes/RollBack'
import { Dialog } from '../../shared/ui/Dialog'
import { roleName, t } from '../../text'

export interface ReviewProps {
  rollout: Rollout
  clusters: Cluster[]
  onClose: () => void
}

/** A cluster of the rollout. It has either `cluster` or `obstacle`. */
export interface Candidate {
  target: RolloutTarget
  name: string
  cluster?: Cluster
  obstacle?: string
}

/** The clusters that an action concerns, in the order of their waves. */
export function candidatesOf({ rollout, clusters }: Omit<ReviewProps, 'onClose'>, role: Role, concerns = isOpen): Candidate[] {
  return rollout.targets.filter(concerns).toSorted((a, b) => a.wave - b.wave).map((target) => {
    const cluster = clusters.find((one) => one.id === target.cluster)
    if (!cluster) return { target, name: target.name, obstacle: t('cluster.gone') }
    const { name } = cluster
    if (!cluster.signed_in_as) return { target, name, obstacle: t('rollout.signedOut') }
    if (cluster.unsupported && rollout.source) return { target, name, obstacle: `${t('unsupported.first')}.` }
    if (cluster.unsupported?.remote_upgrade === false) return { target, name, obstacle: t('unsupported.onHosts') }
    return may(cluster, role) ? { target, name, cluster } : { target, name, obstacle: t('rollout.forbidden', { role: roleName(role) }) }
  })
}

/** A review is a snapshot: it is read once, and again when it is reopened. */
export const once = { retry: false, gcTime: 0, staleTime: Infinity, refetchOnWindowFocus: false, refetchOnReconnect: false } as const

interface DialogProps {
  title: string
  action: string
  /** The clusters that the action will change or check. */
  chosen: Cluster[]
  candidates: Candidate[]
  ready: boolean
  children: ReactNode
  onConfirm: () => void
  onClose: () => void
}

/** One protected cluster is confirmed by its name, and several by their number. */
export function useConfirmation(chosen: Cluster[]): { input: ReactNode; given: boolean } {
  const [typed, setTyped] = useState('')
  const guarded = chosen.filter((one) => one.protected).map((one) => one.name)
  const expected = guarded.length > 1 ? String(guarded.length) : guarded[0]
  if (expected === undefined) return { input: null, given: true }
  const label = guarded.length > 1 ? t('rollout.confirm', { n: guarded.length, names: listed(guarded) }) : t('confirm.type', { name: expected })
  return { input: <TextInput label={label} value={typed} onChange={(event) => setTyped(event.currentTarget.value)} />, given: typed === expected }
}

export function ReviewDialog({ title, action, chosen, candidates, ready, children, onConfirm, onClose }: DialogProps) {
  const confirmation = useConfirmation(chosen)
  const excluded = candidates.filter(({ target }) => !chosen.some((one) => one.id === target.cluster)).map((one) => one.name)
  return (
    <Dialog size="xl" title={title} onClose={onClose}>
      {children}
      {ready && (
        <div className={excluded.length > 0 ? 'box warn' : 'box'} role="status">
          {chosen.length > 0 && t('rollout.includes', { names: chosen.map((one) => one.name).join(', ') })} {excluded.length > 0 && t('rollout.excludes', { names: excluded.join(', ') })}
        </div>
      )}
      {confirmation.input}
      <div className="row end" style={{ marginTop: 'var(--sb-4)' }}>
        <Button variant="default" onClick={onClose}>{t('action.cancel')}</Button>
        <Button disabled={!ready || chosen.length === 0 || !confirmation.given} onClick={() => { onConfirm(); onClose() }}>{action}</Button>
      </div>
    </Dialog>
  )
}

/** One cluster in a review. `obstacle` says why it will not be changed. */
export function ReviewSection({ of, loading, obstacle, children }: { of: Candidate; loading: boolean; obstacle: string | undefined; children?: ReactNode }) {
  return (
    <section aria-label={of.name} style={{ marginBottom: 'var(--sb-4)' }}>
      <h2 className="row">{of.name} <span className="tag">{t('rollout.waveN', { wave: of.target.wave })}</span>{loading && <Loader size="xs" type="dots" role="status" aria-label={t('state.loading')} />}</h2>
      {obstacle !== undefined && <div className="box warn" role="status"><strong>{t('rollout.excluded')}</strong> {obstacle}</div>}
      {children}
    </section>
  )
}
