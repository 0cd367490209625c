// The last step: the new node, and what remains to be done.
import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { call } from '../../api/http'
import { may } from '../../api/role'
import type { Cluster, HostSetUp, SaveCluster } from '../../api/types'
import { LostNodes } from '../../shared/nodes/LostNodes'
import { href } from '../../shared/router/router'
import { ServerText } from '../../shared/ui/Cause'
import { Confirm } from '../../shared/ui/Confirm'
import { ShellLine } from '../../shared/ui/CopyCommand'
import { readable } from '../../shared/ui/readable'
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'
import { withSettingLabels } from './labels'

interface Props {
  done: HostSetUp
  restored: boolean
  clusters: Cluster[]
  onAnother: (cluster: string) => void
}

export function Result({ done: { result, problem, existed, cluster: id }, restored, clusters, onAnother }: Props) {
  const cluster = clusters.find((one) => one.id === id)
  const outdated = restored && existed && !result.urls.some((url) => cluster?.urls.includes(url))
  return (
    <>
      <div className="box good" role="status">
        <strong>{t('setup.done', { node: result.node, cluster: result.cluster })}</strong>
        <dl className="facts" style={{ margin: 'var(--sb-2) 0 0' }}>
          <dt>{t('address.title')}</dt><dd className="mono">{result.urls.join(' ')}</dd>
          <dt>{t('add.fingerprint')}</dt><dd className="mono">{result.ca}</dd>
        </dl>
      </div>
      {result.root_command && <div className="box warn"><p>{result.blocked ? t('setup.root.blocked') : t('setup.root.floating')}</p><ShellLine line={result.root_command} /></div>}
      {problem && <div className="box bad" role="alert"><strong>{t('setup.problem')}</strong><div><ServerText text={problem} reword={withSettingLabels} /></div></div>}
      {result.warnings?.map((warning) => <div key={warning} className="box warn"><ServerText text={warning} reword={(text) => withSettingLabels(readable(text))} /></div>)}
      {cluster && !restored && may(cluster, 'admin') && <LostNodes cluster={cluster} replaced={result.node} />}
      {cluster && outdated && <Redirect cluster={cluster} urls={result.urls} clusters={clusters} />}
      {cluster && !outdated && (
        <div className="row wrap">
          <Button component="a" href={href(['c', cluster.id])}>{t('setup.open', { name: cluster.name })}</Button>
          {cluster.signed_in_as && <Button variant="default" onClick={() => onAnother(cluster.id)}>{t('setup.another')}</Button>}
        </div>
      )}
    </>
  )
}

/** A restored cluster has the CA of the saved one. It may be only a test copy, so the user decides. */
function Redirect({ cluster, urls, clusters }: { cluster: Cluster; urls: string[]; clusters: Cluster[] }) {
  const queries = useQueryClient()
  const [confirming, setConfirming] = useState(false)
  const { name, fingerprint, colour = '', tag = '', environment = '', protected: isProtected, read_only } = cluster
  const save = useMutation({
    mutationFn: () => call('clusters/' + encodeURIComponent(cluster.id), { method: 'PUT', body: { name, urls, fingerprint, colour, tag, environment, protected: isProtected, read_only } satisfies SaveCluster }),
    onSuccess: () => queries.invalidateQueries({ queryKey: ['clusters'] }),
  })
  const addCopy = useMutation({
    mutationFn: () => call<Cluster>('clusters', { method: 'POST', body: { name: copyName(name, clusters), urls, fingerprint, environment: 'test' } satisfies SaveCluster }),
    onSuccess: () => queries.invalidateQueries({ queryKey: ['clusters'] }),
  })
  const copy = clusters.find((one) => one.id === addCopy.data?.id)
  if (copy) return <div className="row"><Button component="a" href={href(['c', copy.id])}>{t('setup.open', { name: copy.name })}</Button></div>
  return (
    <div className="box warn">
      <p>{t('setup.redirect.help', { name })}</p>
      <div className="row wrap">
        <Button loading={addCopy.isPending} onClick={() => addCopy.mutate()}>{t('setup.copy')}</Button>
        <Button variant="default" onClick={() => setConfirming(true)}>{t('setup.redirect')}</Button>
      </div>
      {addCopy.isError && <Failed error={addCopy.error} />}
      {confirming && (
        <Confirm cluster={cluster} title={t('setup.redirect')} action={t('setup.redirect.action')} busy={save.isPending} onConfirm={() => save.mutate()} onClose={() => setConfirming(false)}>
          <p>{t('setup.redirect.confirm', { name })}</p>
          <p className="mono">{cluster.urls.join(' ')}</p>
          {cluster.state === 'up' && <div className="box bad" role="alert">{t('setup.redirect.running', { name })}</div>}
          {save.isError && <Failed error={save.error} />}
        </Confirm>
      )}
    </div>
  )
}

/** Returns the first numbered name that is free. The original's name is cut to leave room for the suffix. */
function copyName(original: string, clusters: Cluster[], number = 1): string {
  const name = t('setup.copy.name', { name: original.slice(0, 80), number })
  return clusters.some((one) => one.name.toLowerCase() === name.toLowerCase()) ? copyName(original, clusters, number + 1) : name
}
