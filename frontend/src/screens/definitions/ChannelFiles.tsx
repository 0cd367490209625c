// The waiting and failed files of a file channel.
import { Button, TextInput } from '@mantine/core'
import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import { may } from '../../api/role'
import type { ChannelFile, Cluster, DiscardedMessages, ChannelFiles as Files, ResentMessages } from '../../api/types'
import { usePaused } from '../../shared/activity/paused'
import { heldText } from '../../shared/messages/Held'
import { resend } from '../../shared/messages/queries'
import { newKey } from '../../shared/messages/sendAll'
import { errorText } from '../../shared/messages/words'
import { useIntegrationOfChannel } from '../../shared/integrations/queries'
import { traceAt } from '../../shared/router/behind'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { notify, notifyFailure } from '../../shared/ui/notice'
import { Panel } from '../../shared/ui/Panel'
import { Shown } from '../../shared/ui/states'
import { StatusBadge } from '../../shared/ui/Status'
import { Ago } from '../../shared/ui/time'
import { useSettled } from '../../shared/ui/useSettled'
import { bytes, t } from '../../text'

const limit = 50

export function ChannelFiles({ cluster, channel }: { cluster: Cluster; channel: string }) {
  const [search, setSearch] = useState('')
  const q = useSettled(search.trim(), 300)
  const isIdle = usePaused(cluster, 'channel').has(channel)
  const paused = useIntegrationOfChannel(cluster.id, channel)?.paused ?? isIdle
  const files = useQuery({
    queryKey: ['c', cluster.id, 'channel-files', channel, q, paused], refetchInterval: 10_000, retry: false, placeholderData: keepPreviousData,
    queryFn: ({ signal }) => api.listChannelFiles(cluster.id, { name: channel, q, limit }, { signal }),
  })
  const actions = (
    <>
      {files.data && !(paused && files.data.errors) && <span className="quiet small">{t('objects.files.counts', { failed: files.data.failed.total, processing: files.data.processing.total, waiting: files.data.waiting.total })}</span>}
      <TextInput type="search" w={180} aria-label={t('objects.files.search')} placeholder={t('objects.files.search')} value={search} onChange={(event) => setSearch(event.currentTarget.value)} />
      <CopyCommand cluster={cluster} words={['files', channel, ...(q ? ['--search', q] : [])]} />
    </>
  )
  return <Panel title={t('objects.files')} actions={actions}><Shown of={files}>{(data) => <Table cluster={cluster} files={data} searched={q !== ''} paused={paused} />}</Shown></Panel>
}

function Table({ cluster, files: { failed, processing, waiting, errors }, searched, paused }: { cluster: Cluster; files: Files; searched: boolean; paused: boolean }) {
  const rows = [...failed.items, ...processing.items, ...waiting.items]
  const hidden = failed.total + processing.total + waiting.total - rows.length
  return (
    <>
      {errors && paused && <p className="quiet">{t('objects.files.paused')}</p>}
      {errors && !paused && <div className="box warn small" role="status">{t('objects.files.incomplete')} {errors.join('; ')}</div>}
      {rows.length === 0 && !errors && <p className="quiet">{t(searched ? 'list.nothing' : 'objects.files.empty')}</p>}
      {rows.length > 0 && (
        <div className="channel-files" tabIndex={0} role="group" aria-label={t('objects.files')}>
          <table className="plain">
            <thead>
              <tr>
                <th>{t('column.name')}</th><th>{t('column.state')}</th><th className="right">{t('objects.files.size')}</th><th>{t('objects.files.age')}</th>
                <th>{t('objects.files.cause')}</th><th><span className="sr">{t('list.acts')}</span></th>
              </tr>
            </thead>
            <tbody>{rows.map((file) => <Row key={[file.state, file.node, file.name, file.modified].join('/')} cluster={cluster} file={file} />)}</tbody>
          </table>
        </div>
      )}
      {hidden > 0 && <p className="quiet small">{t('objects.files.more', { n: hidden })}</p>}
    </>
  )
}

const states = { failed: 'critical', needs_marker: 'warning', processing: 'running', waiting: 'waiting' } as const

function Row({ cluster, file }: { cluster: Cluster; file: ChannelFile }) {
  const state = Object.hasOwn(states, file.state) ? file.state as keyof typeof states : 'waiting'
  const cause = errorText(file.error ?? '')
  return (
    <tr>
      <td>{file.name}{file.node && <div className="quiet small">{file.node}</div>}</td>
      <td><StatusBadge tone={states[state]} label={t(`objects.files.state.${state}`)} /></td>
      <td className="right">{bytes(file.size)}</td>
      <td><Ago at={file.failed ?? file.modified} /></td>
      <td>{file.cid ? <a href={traceAt(cluster.id, file.cid)}>{cause || file.cid}</a> : cause}</td>
      <td>{file.cid && may(cluster, 'operator') && <Actions cluster={cluster} name={file.name} cid={file.cid} />}</td>
    </tr>
  )
}

const successes = { done: 'objects.files.done', processing: 'objects.files.running', discarded: 'objects.files.discarded' } as const

function Actions({ cluster, name, cid }: { cluster: Cluster; name: string; cid: string }) {
  const queries = useQueryClient()
  const [asking, setAsking] = useState(false)
  const act = useMutation({
    mutationFn: (action: 'resend' | 'discard'): Promise<ResentMessages | DiscardedMessages> => (action === 'resend'
      ? resend(cluster, { ids: [cid], key: newKey(), skip_resolved: true })
      : api.discardMessages(cluster.id, { body: { ids: [cid] } })),
    onSuccess: ({ items: [result] }) => {
      if (result && 'held' in result) {
        notify(`${heldText([result])} ${t('resend.held.file')}`, true)
        return
      }
      const success = Object.entries(successes).find(([outcome]) => outcome === result?.outcome)?.[1]
      notify(t(success ?? 'objects.files.notDone', { name, error: errorText(result?.error ?? result?.outcome ?? '') }), !success)
    },
    onError: notifyFailure,
    onSettled: () => {
      setAsking(false)
      return queries.invalidateQueries({ queryKey: ['c', cluster.id] })
    },
  })
  const discard = t('objects.files.discardOne', { name })
  return (
    <div className="row end">
      <Button variant="default" aria-label={t('objects.files.retryOne', { name })} loading={act.isPending && !asking} onClick={() => act.mutate('resend')}>{t('objects.files.retry')}</Button>
      <Button variant="subtle" color="red" aria-label={discard} disabled={act.isPending} onClick={() => setAsking(true)}>{t('objects.files.discard')}</Button>
      {asking && (
        <Confirm title={discard} action={t('objects.files.discard')} busy={act.isPending} aside={<CopyCommand cluster={cluster} words={['messages', 'discard', cid]} />} onConfirm={() => act.mutate('discard')} onClose={() => setAsking(false)}>
          <p>{t('objects.files.discardHelp')}</p>
        </Confirm>
      )}
    </div>
  )
}
