// Chooses the clusters and waves of a rollout. Creating it changes no cluster.
import { Button, Checkbox, NumberInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { createRollout, rolloutsKey } from '../../api/rollouts'
import type { Cluster, Rollout, RolloutSource } from '../../api/types'
import { ClusterHealthMark } from '../../shared/health/HealthMark'
import { href, replace } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Panel } from '../../shared/ui/Panel'
import { Blank, Failed } from '../../shared/ui/states'
import { chooseBinaries } from '../../shared/upgrade/binaries'
import { t } from '../../text'
import { defaultOptions, OptionInputs, SourceText } from './Options'
import { chosenBinaries } from './upgrade'

/** The wave of each chosen cluster, by ID. */
type Waves = ReadonlyMap<string, number>

/** Adds clusters: one reachable cluster forms the first wave, and the others join the last. */
function withClusters(waves: Waves, added: Cluster[]): Waves {
  const next = new Map(waves)
  for (const one of added.filter(({ id }) => !waves.has(id))) {
    const first = one.state === 'up' && ![...next.values()].includes(1)
    next.set(one.id, first ? 1 : Math.max(2, ...next.values()))
  }
  return next
}

/** The newest promotion from a source to several clusters that included the preselected ones. */
const previousOf = (rollouts: Rollout[], from: Cluster, preselected: Cluster[]): Rollout | undefined =>
  rollouts.find(({ source, targets }) => source?.cluster === from.id && targets.length > 1 && preselected.every(({ id }) => targets.some((one) => one.cluster === id)))

/** The query has `from`, `revision` and optionally `keys` for a promotion, and `clusters` to preselect. Lists have one item per line. */
export function NewRollout({ clusters, rollouts, query }: { clusters: Cluster[]; rollouts: Rollout[]; query: Record<string, string> }) {
  const queries = useQueryClient()
  const source: RolloutSource | undefined = query.from ? { cluster: query.from, revision: Number(query.revision), keys: query.keys ? query.keys.split('\n') : [] } : undefined
  const from = clusters.find((one) => one.id === source?.cluster)
  const candidates = clusters.filter((one) => one !== from && !one.read_only)
  const preselected = candidates.filter((one) => query.clusters?.split('\n').includes(one.id))
  const [previous] = useState(() => from && previousOf(rollouts, from, preselected))
  const [waves, setWaves] = useState(() => withClusters(new Map(previous?.targets.filter((one) => candidates.some(({ id }) => id === one.cluster)).map((one) => [one.cluster, one.wave])), preselected))
  const name = source ? t('rollout.name.promotion', { name: from?.name ?? '', revision: source.revision }) : t('place.upgrade')
  const [options, setOptions] = useState(defaultOptions(name, previous?.observe_seconds))
  const binaries = useMutation({ mutationFn: chooseBinaries })
  const files = binaries.data ?? []
  const create = useMutation({
    mutationFn: () => createRollout({
      ...options, name: options.name.trim(), ...(source ? { source } : { rehearse: false, binaries: files.map((one) => ({ name: one.name })) }),
      targets: candidates.flatMap(({ id, name: label }) => {
        const wave = waves.get(id)
        return wave === undefined ? [] : [{ cluster: id, name: label, wave, state: 'pending' }]
      }),
    }),
    onSuccess: async ({ id }) => {
      chosenBinaries.set(id, files)
      await queries.refetchQueries({ queryKey: rolloutsKey })
      replace(href(['rollouts', id, ...(source ? ['review'] : [])]))
    },
  })
  if (candidates.length === 0 || (source && !from)) return <Blank title={t(source && !from ? 'cluster.gone' : 'rollout.noClusters')}><a href={href([])}>{t('home.title')}</a></Blank>
  const ready = waves.size > 0 && options.name.trim() !== '' && (source !== undefined || files.length > 0)
  return (
    <div className="page">
      <PageHeader title={t(source ? 'rollout.new.promotion' : 'rollout.new.upgrade')} help={<>{t('rollout.new.help')} {previous && t('rollout.new.previous', { name: previous.name })}</>} />
      <Panel title={t(source ? 'rollout.promotion' : 'upgrade.release')}>
        {source ? <p><SourceText name={from?.name ?? ''} source={source} /></p> : (
          <>
            <p className="quiet">{t('rollout.binaries.help')}</p>
            <div className="row wrap"><Button variant="default" onClick={() => binaries.mutate()}>{t('upgrade.choose')}</Button><code>{files.map((one) => one.name).join(', ')}</code></div>
            {binaries.isError && <Failed error={binaries.error} />}
          </>
        )}
        <OptionInputs promotion={source !== undefined} options={options} onChange={setOptions} />
      </Panel>
      <WavePicker clusters={candidates} waves={waves} onChange={setWaves} />
      {create.isError && <Failed error={create.error} />}
      <div className="row end">
        <Button variant="default" component="a" href={href(['rollouts'])}>{t('action.cancel')}</Button>
        <Button disabled={!ready} loading={create.isPending} onClick={() => create.mutate()}>{t('rollout.create')}</Button>
      </div>
    </div>
  )
}

function WavePicker({ clusters, waves, onChange }: { clusters: Cluster[]; waves: Waves; onChange: (next: Waves) => void }) {
  const groups = [...new Set(clusters.flatMap((one) => [one.environment ?? '', one.tag ?? '']))].filter(Boolean).sort()
  const add = (group: string) => onChange(withClusters(waves, clusters.filter((one) => one.environment === group || one.tag === group)))
  const actions = (
    <span className="row wrap">
      {groups.map((group) => <Button key={group} variant="default" onClick={() => add(group)}>{t('rollout.addGroup', { name: group })}</Button>)}
      <Button variant="default" onClick={() => onChange(withClusters(waves, clusters))}>{t('rollout.addAll')}</Button>
    </span>
  )
  return (
    <Panel title={t('home.title')} actions={actions}>
      <table className="plain">
        <thead><tr><th>{t('column.cluster')}</th><th>{t('column.environment')}</th><th>{t('column.state')}</th><th>{t('column.version')}</th><th>{t('rollout.wave')}</th></tr></thead>
        <tbody>
          {clusters.map((one) => (
            <tr key={one.id}>
              <td><Checkbox label={one.name} checked={waves.has(one.id)} onChange={() => onChange(waves.has(one.id) ? new Map([...waves].filter(([id]) => id !== one.id)) : withClusters(waves, [one]))} /></td>
              <td>{one.environment}</td>
              <td><ClusterHealthMark cluster={one} status={one.status?.status} /></td>
              <td>{one.status?.status.version}</td>
              <td>{waves.has(one.id) && <NumberInput w={64} aria-label={t('rollout.waveOf', { name: one.name })} hideControls min={1} max={99} allowDecimal={false} defaultValue={waves.get(one.id) ?? 1} onChange={(wave) => onChange(new Map(waves).set(one.id, Number(wave) || 1))} />}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Panel>
  )
}
