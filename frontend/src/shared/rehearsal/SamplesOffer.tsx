// Offers to retain samples, and says what that stores.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { getAt } from '../../api/pointer'
import { useDefinition, useDefinitions, useKinds } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { roleName, t } from '../../text'
import { manualHref } from '../router/manual'
import { href } from '../router/router'
import { Failed } from '../ui/states'
import { plainSpec } from '../values/binding'
import { enableSamples, offeredSamples, samplesPath, useRehearsalRole } from './samples'
import './rehearsal.css'

const defaultDays = 7
/** More channels than this share one button. */
const maxButtons = 6

const useMessageRules = (cluster: Cluster): unknown => getAt(plainSpec(useDefinitions(cluster.id, 'monitoring').data?.[0]), ['messages'])

function Storage({ cluster, n }: { cluster: Cluster; n: number }): ReactNode {
  const days = Number(getAt(useMessageRules(cluster), ['days']) ?? defaultDays)
  const role = roleName(useRehearsalRole(cluster))
  return <p className="small">{t('rehearsal.samples.what', { n, cluster: cluster.name })} {t('rehearsal.samples.howLong', { n: days })} {t('rehearsal.samples.who', { role })}</p>
}

interface Props {
  cluster: Cluster
  channels: string[]
  onEnabled?: () => void
}

interface Choice {
  label: string
  names: string[]
}

function choicesOf(channels: string[]): Choice[] {
  const each = channels.length > maxButtons ? [] : channels.map((name) => ({ label: t('rehearsal.samples.enable', { name }), names: [name] }))
  return channels.length > 1 ? [{ label: t('rehearsal.samples.enableAll', { n: channels.length }), names: channels }, ...each] : each
}

export function SamplesOffer({ cluster, channels, onEnabled }: Props): ReactNode {
  const queries = useQueryClient()
  const change = useMutation({
    mutationFn: async ({ names }: Choice) => {
      for (const name of names) await enableSamples(cluster.id, name)
    },
    onSuccess: () => onEnabled?.(),
    onSettled: () => queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
  })
  return (
    <div className="rehearsal-offer">
      <Storage cluster={cluster} n={offeredSamples} />
      {may(cluster, 'developer') ? (
        <div className="row wrap">
          {choicesOf(channels).map((one) => (
            <Button key={one.label} variant="default" disabled={change.isPending} loading={change.isPending && change.variables.label === one.label} onClick={() => change.mutate(one)}>{one.label}</Button>
          ))}
        </div>
      ) : <p className="small quiet">{t('rehearsal.samples.denied', { role: roleName('developer') })}</p>}
      {change.isError && <Failed error={change.error} />}
    </div>
  )
}

interface ChannelProps extends Pick<Props, 'cluster'> {
  channel: string
  /** The page shows several channels. */
  named?: boolean
}

/** Whether a channel retains samples, for its own page and that of its integration. A channel that moves its processed files needs none. */
export function ChannelSamples({ cluster, channel, named }: ChannelProps): ReactNode {
  const [open, setOpen] = useState(false)
  const spec = plainSpec(useDefinition(cluster.id, 'channel', channel).data)
  const schema = useKinds(cluster.id).data?.find((one) => one.name === 'channel')?.schema
  const rules = useMessageRules(cluster)
  const supported = getAt(schema, samplesPath.flatMap((name) => ['properties', name])) !== undefined
  const movesFiles = getAt(spec, ['transport']) === 'file' && (getAt(spec, ['file', 'after']) ?? 'move') === 'move'
  if (!spec || !supported || movesFiles) return null
  const own = getAt(spec, ['messages', 'content']) ?? 'monitoring'
  const content = own === 'monitoring' ? getAt(rules, ['content']) : own
  const n = content === 'none' ? 0 : Number(getAt(spec, samplesPath) ?? 0)
  return (
    <details className="fold rehearsal-samples" data-samples={n} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{n > 0 ? t('rehearsal.samples.on', { n }) : t('rehearsal.samples.off')}{named && ` (${channel})`}</summary>
      {open && (
        <>
          <p className="small">{t('rehearsal.help')} <a href={manualHref('tasks/rehearsals', cluster.id)}>{t('rehearsal.manual')}</a></p>
          {content === 'none' && <p className="small">{t('rehearsal.reason.no_content')}</p>}
          {content !== 'none' && n === 0 && <SamplesOffer cluster={cluster} channels={[channel]} />}
          {n > 0 && <Storage cluster={cluster} n={n} />}
          {n > 0 && may(cluster, 'developer') && <p className="small"><a href={href(['c', cluster.id, 'd', 'channel', channel], { tab: 'form' })}>{t('rehearsal.samples.change')}</a></p>}
        </>
      )}
    </details>
  )
}
