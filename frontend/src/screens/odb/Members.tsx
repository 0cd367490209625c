// The nodes that keep the ODB themselves, one by one, and the way out when too many are gone.
import { Button } from '@mantine/core'
import { useState } from 'react'
import * as z from 'zod/mini'
import { may } from '../../api/role'
import type { Cluster, ODBGroup, ODBMember, Status } from '../../api/types'
import { keepText } from '../../shared/nodes/Keepers'
import { LostNodes } from '../../shared/nodes/LostNodes'
import { nodePath } from '../../shared/nodes/node'
import { href } from '../../shared/router/router'
import { Original } from '../../shared/ui/Cause'
import { StatusBadge } from '../../shared/ui/Status'
import { useStored } from '../../shared/ui/store'
import { Ago, For } from '../../shared/ui/time'
import { number, t } from '../../text'
import { Rescued, RescueDialog } from './Rescue'

const rescueResult = z.optional(z.object({ node: z.string(), saved: z.optional(z.string()) }))

export function Members({ cluster, status, group }: { cluster: Cluster; status: Status; group: ODBGroup }) {
  const [asking, setAsking] = useState(false)
  const [rescued, setRescued] = useStored(`rescued.${cluster.id}`, rescueResult, undefined)
  const tone = !group.majority ? 'bad' : group.spare > 0 ? 'good' : 'warn'
  return (
    <section>
      <h2>{t('keep.title')}</h2>
      {asking && <RescueDialog cluster={cluster} onDone={(done) => { setRescued(done); setAsking(false) }} onClose={() => setAsking(false)} />}
      {rescued && group.majority && <Rescued cluster={cluster} done={rescued} onDismiss={() => setRescued(undefined)} />}
      <div className={`box ${tone}`} role={group.majority ? 'status' : 'alert'}>
        {keepText(group, status.revision)}
        {group.awaiting_leader && <p>{t('keep.noLeader.help')}</p>}
        {!group.majority && !group.awaiting_leader && (
          <>
            <p>{t('keep.rescue')} <a href={href(['c', cluster.id, 'manual', 'operations', 'recovery'])}>{t('rescue.manual')}</a></p>
            {may(cluster, 'admin') && <Button color="red" onClick={() => setAsking(true)}>{t('rescue.title')}</Button>}
          </>
        )}
      </div>
      {group.majority && may(cluster, 'admin') && <LostNodes cluster={cluster} />}
      <table className="plain" aria-label={t('keep.title')}>
        <thead><tr><th>{t('column.node')}</th><th>{t('keep.part')}</th><th>{t('column.state')}</th><th>{t('node.heard')}</th></tr></thead>
        <tbody>
          {group.members.map((one) => (
            <tr key={one.id}>
              <td>{one.witness ? one.name : <a href={href(nodePath(cluster.id, one.name))}>{one.name}</a>}</td>
              <td>{one.votes ? t('keep.votes') : t('keep.follows')}{one.witness && ` · ${t('keep.part.witness')}`}</td>
              <td><MemberState group={group} one={one} /></td>
              <td>{one.answers ? t('keep.now') : one.heard.startsWith('0001') ? '–' : <Ago at={one.heard} />}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  )
}

const reasons = ['disk', 'newer-program', 'fault'] as const

function MemberState({ group, one }: { group: ODBGroup; one: ODBMember }) {
  if (!one.answers) return <StatusBadge tone="unreachable" />
  if (one.stopped) {
    const why = reasons.find((reason) => reason === one.stopped) ?? 'fault'
    return <><StatusBadge tone="critical" label={t(`keep.stopped.${why}`)} wrap /> <div className="small"><Original text={one.error} /></div></>
  }
  if (group.comparison?.differences.some(({ node }) => node === one.name)) return <StatusBadge tone="critical" label={t('odb.differs.state')} />
  if (one.leader) return <><StatusBadge tone="ok" label={t('keep.leads')} /> <span className="quiet small"><For at={group.since} /></span></>
  if (one.behind > 0) return <StatusBadge tone="warning" label={t('keep.behind', { n: number(one.behind) })} />
  return <StatusBadge tone="ok" label={t('keep.level')} />
}
