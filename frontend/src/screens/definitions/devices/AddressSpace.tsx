// The address space of an OPC UA server. It can have cycles, so each level loads when it is expanded.
import { ActionIcon, Button, Checkbox, NativeSelect, TextInput } from '@mantine/core'
import { useInfiniteQuery } from '@tanstack/react-query'
import { ChevronDown, ChevronRight, Folder } from 'lucide-react'
import { useState } from 'react'
import * as api from '../../../api/operations'
import { useNodes } from '../../../api/queries'
import type { BrowseItem, Cluster } from '../../../api/types'
import { Summarized } from '../../../shared/ui/Cause'
import { CopyCommand } from '../../../shared/ui/CopyCommand'
import { Dialog } from '../../../shared/ui/Dialog'
import { Failed } from '../../../shared/ui/states'
import { useSettled } from '../../../shared/ui/useSettled'
import { t } from '../../../text'
import { TrustServer } from './Certificates'
import './devices.css'
import { valueText } from './valueText'

export interface Selection {
  ids: ReadonlySet<unknown>
  add: (items: readonly BrowseItem[], folder: string) => void
  remove: (id: string) => void
}

interface Server {
  cluster: Cluster
  connection: string
  node: string
  selection?: Selection
}

/** `node` is the one that contacts the server until the user chooses another; '' leaves that to the cluster. */
export function AddressSpace({ onClose, ...proposed }: Server & { onClose: () => void }) {
  const { cluster, connection, selection } = proposed
  const [chosen, choose] = useState<string>()
  const node = chosen ?? proposed.node
  const names = useNodes(cluster.id).data?.map((one) => one.name) ?? []
  const choices = [...new Set([proposed.node, ...names])].map((value) => ({ value, label: value || t('devices.browse.automatic') }))
  return (
    <Dialog size="xl" title={t('devices.browse.title', { connection })} onClose={onClose}>
      <div className="device-stack">
        {names.length > 1 && <NativeSelect w={240} label={t('devices.browse.node')} data={choices} value={node} onChange={(event) => choose(event.currentTarget.value)} />}
        <div className="device-tree"><Level key={node} server={{ ...proposed, node }} /></div>
        <div className="row end">
          <span className="grow"><CopyCommand cluster={cluster} words={['browse', connection, ...(node ? ['--node', node] : [])]} /></span>
          {selection && <span className="quiet" role="status">{t('devices.browse.selected', { n: selection.ids.size })}</span>}
          <Button onClick={onClose}>{t('devices.browse.done')}</Button>
        </div>
      </div>
    </Dialog>
  )
}

function Level({ server, parent }: { server: Server; parent?: BrowseItem }) {
  const { cluster, connection, node, selection } = server
  const [typed, setTyped] = useState<string>()
  const search = useSettled(typed ?? '', 300)
  const level = useInfiniteQuery({
    queryKey: ['browse', cluster.id, connection, node, parent?.id, search], initialPageParam: 0, staleTime: Infinity, gcTime: 0, retry: false,
    queryFn: ({ signal, pageParam: offset }) => api.browseConnection(cluster.id, { name: connection, body: { parent: parent?.id, node, search, offset } }, { signal }),
    getNextPageParam: (last) => last.next || undefined,
  })
  const items = [...new Map(level.data?.pages.flatMap((page) => page.items ?? []).map((one) => [one.id, one])).values()]
  const { error, untrusted } = level.data?.pages.find((page) => page.error) ?? {}
  const unselected = items.filter((one) => one.class === 'variable' && selection && !selection.ids.has(one.id))
  const retry = () => void level.refetch()
  if (untrusted && !level.isFetching) return <TrustServer cluster={cluster} connection={connection} certificate={untrusted} onTrusted={retry} />
  return (
    <ul>
      {(items.length > 30 || typed !== undefined) && <li><TextInput type="search" w={240} aria-label={t('devices.browse.filter')} placeholder={t('devices.browse.filter')} value={typed ?? ''} onChange={(event) => setTyped(event.currentTarget.value)} /></li>}
      {items.map((item) => <Item key={item.id} server={server} item={item} folder={parent?.name ?? ''} />)}
      {level.isFetching ? <li className="quiet"><span role="status">{t('state.loading')}</span></li> : (
        <li>
          {level.isError && <Failed error={level.error} retry={retry} />}
          {error && <div className="box bad" role="alert"><div className="remedy"><Summarized summary={t('summary.device')} text={error} /></div><Button variant="default" onClick={retry}>{t('action.retry')}</Button></div>}
          {level.isSuccess && !error && items.length === 0 && <span className="quiet">{t('devices.browse.empty')}</span>}
          {level.hasNextPage && <Button variant="subtle" onClick={() => void level.fetchNextPage()}>{t('devices.browse.more')}</Button>}
          {unselected.length > 1 && <Button variant="subtle" onClick={() => selection?.add(unselected, parent?.name ?? '')}>{t('devices.browse.all', { n: unselected.length })}</Button>}
        </li>
      )}
    </ul>
  )
}

function Item({ server, item, folder }: { server: Server; item: BrowseItem; folder: string }) {
  const [open, setOpen] = useState(false)
  const { selection } = server
  const Chevron = open ? ChevronDown : ChevronRight
  const toggle = { 'aria-expanded': open, onClick: () => setOpen(!open) }
  return (
    <li>
      {item.class === 'variable' ? (
        <div className="row" title={item.id}>
          <ActionIcon variant="subtle" color="gray" size={24} aria-label={t('devices.browse.children', { name: item.name })} {...toggle}><Chevron size={14} aria-hidden /></ActionIcon>
          {selection ? <Checkbox label={item.name} checked={selection.ids.has(item.id)} onChange={(event) => (event.currentTarget.checked ? selection.add([item], folder) : selection.remove(item.id))} /> : item.name}
          <span className="quiet small grow">{item.type}</span>
          <span className="warn-text small">{item.note ?? (item.quality !== 'good' && item.status)}</span>
          <code className="cut">{valueText(item.value)}</code>
        </div>
      ) : <button type="button" className="row device-folder" title={item.id} {...toggle}><Chevron size={14} aria-hidden /><Folder size={16} aria-hidden />{item.name}</button>}
      {open && <Level server={server} parent={item} />}
    </li>
  )
}
