import { Button } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { call } from '../../api/http'
import type { Cluster, SaveCluster } from '../../api/types'
import { t } from '../../text'
import { href } from '../router/router'
import { Confirm } from '../ui/Confirm'
import { Failed } from '../ui/states'
import { forgetRestored, type RestoredNode } from './restored'

interface Props {
  restored: RestoredNode
  clusters: Cluster[]
  onDismiss?: () => void
}

/** A restored cluster has the CA of the saved one. It may be only a test copy, so the user decides. */
export function AdoptRestored(props: Props): ReactNode {
  const original = props.clusters.find(({ id }) => id === props.restored.cluster)
  return original && <Choice {...props} cluster={original} />
}

function Choice({ cluster, restored: { node, urls }, clusters, onDismiss }: Props & { cluster: Cluster }): ReactNode {
  const queries = useQueryClient()
  const [confirming, setConfirming] = useState(false)
  const { name, fingerprint, colour = '', tag = '', environment = '', protected: isProtected, read_only } = cluster
  const onSuccess = async (): Promise<void> => {
    await queries.invalidateQueries({ queryKey: ['clusters'] })
    forgetRestored(urls)
  }
  const save = useMutation({
    mutationFn: () => call('clusters/' + encodeURIComponent(cluster.id), { method: 'PUT', body: { name, urls, fingerprint, colour, tag, environment, protected: isProtected, read_only } satisfies SaveCluster }),
    onSuccess,
  })
  const addCopy = useMutation({
    mutationFn: () => call<Cluster>('clusters', { method: 'POST', body: { name: copyName(name, clusters), urls, fingerprint, environment: 'test' } satisfies SaveCluster }),
    onSuccess,
  })
  const copy = clusters.find((one) => one.id === addCopy.data?.id)
  if (copy) return <div className="row"><Button component="a" href={href(['c', copy.id])}>{t('setup.open', { name: copy.name })}</Button></div>
  return (
    <div className="box warn">
      <p>{onDismiss && <><strong>{t('setup.restored', { node, name, address: urls[0] ?? '' })}</strong> </>}{t('setup.redirect.help', { name })}</p>
      <div className="row wrap">
        <Button loading={addCopy.isPending} onClick={() => addCopy.mutate()}>{t('setup.copy')}</Button>
        <Button variant="default" onClick={() => setConfirming(true)}>{t('setup.redirect')}</Button>
        {onDismiss && <Button variant="subtle" color="gray" onClick={onDismiss}>{t('setup.restored.dismiss')}</Button>}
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
