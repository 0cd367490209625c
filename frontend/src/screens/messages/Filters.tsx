// The filter of messages. All of it is in the address, so a link shows the same.
import { Button, TextInput } from '@mantine/core'
import { useState } from 'react'
import { useDefinitions, useNodes } from '../../api/queries'
import type { Cluster } from '../../api/types'
import { FilterBar } from '../../shared/list/FilterBar'
import { NameField } from '../../shared/list/NameField'
import { RangeField } from '../../shared/list/RangeField'
import type { MessageFilter } from '../../shared/router/behind'
import { keyAt, traceAt } from '../../shared/router/behind'
import { go } from '../../shared/router/router'
import { t } from '../../text'
import { outcomes, outcomesOf, toggled } from '../../shared/messages/filter'
import { outcomeText } from '../../shared/messages/words'
import { isKnownKey } from './queries'

interface Props {
  cluster: Cluster
  filter: MessageFilter
  put: (next: MessageFilter) => void
}

export function Filters({ cluster, filter, put }: Props) {
  const channels = useDefinitions(cluster.id, 'channel').data?.map((one) => one.name)
  const services = useDefinitions(cluster.id, 'service').data?.map((one) => one.name)
  const nodes = useNodes(cluster.id).data?.map((one) => one.name)
  const chosen = outcomesOf(filter)
  return (
    <div className="message-filters" role="search">
      <FilterBar>
        <RangeField open range={filter} onChange={(range) => put({ ...filter, last: undefined, from: undefined, to: undefined, ...range })} />
        <NameField label={t('messages.channel')} w={136} names={channels} value={filter.channel} onChange={(channel) => put({ ...filter, channel })} />
        <NameField label={t('messages.service')} w={136} names={services} value={filter.service} onChange={(service) => put({ ...filter, service })} />
        <NameField label={t('column.node')} w={104} names={nodes} value={filter.node} onChange={(node) => put({ ...filter, node })} />
        <Search key={filter.search} cluster={cluster} search={filter.search} put={(search) => put({ ...filter, search })} />
      </FilterBar>
      <div className="toolbar">
        <span className="chips" role="group" aria-label={t('messages.outcome')}>
          {outcomes.map((one) => <button key={one} type="button" className="chip" aria-pressed={chosen.includes(one)} onClick={() => put(toggled(filter, one))}>{outcomeText(one)}</button>)}
        </span>
        <button type="button" className="chip" aria-pressed={!!filter.unresolved} title={t('messages.unresolved.help')} onClick={() => put({ ...filter, unresolved: filter.unresolved ? undefined : 'true' })}>{t('messages.unresolved')}</button>
        {filter.job && <button type="button" className="chip" aria-pressed onClick={() => put({ ...filter, job: undefined })}>{t('messages.job', { name: filter.job })} ✕</button>}
        {(['invoked', 'outgoing', 'transport', 'cause', 'key'] as const).map((name) => filter[name] && <button key={name} type="button" className="chip" aria-pressed onClick={() => put({ ...filter, [name]: undefined })}>{t(`messages.${name}`)}{name !== 'cause' && `: ${filter[name]}`} ✕</button>)}
        {Object.keys(filter).length > 0 && <Button variant="subtle" size="compact-sm" onClick={() => put({})}>{t('list.reset')}</Button>}
        <Find cluster={cluster} />
      </div>
    </div>
  )
}

/** Enter opens the timeline if the text is a known business key, and otherwise filters the list. */
function Search({ cluster, search = '', put }: { cluster: Cluster; search: string | undefined; put: (search: string | undefined) => void }) {
  const [typed, setTyped] = useState(search)
  const take = () => { if (typed.trim() !== search) put(typed.trim() || undefined) }
  const submit = async () => {
    const [text, address] = [typed.trim(), location.hash]
    const isKey = text !== '' && await isKnownKey(cluster, text)
    if (isKey) go(keyAt(cluster.id, text))
    else if (location.hash === address) take()
  }
  return (
    <TextInput
      className="grow" miw={170} maw={300} type="search" label={t('messages.search')} placeholder={t('messages.search.example')} title={t('messages.search.help')} data-search value={typed}
      onChange={(event) => setTyped(event.currentTarget.value)} onBlur={take} onKeyDown={(event) => { if (event.key === 'Enter') void submit() }}
    />
  )
}

/** A correlation id leads to its trace at once. */
function Find({ cluster }: { cluster: Cluster }) {
  const [cid, setCid] = useState('')
  return (
    <form className="row find-cid" onSubmit={(event) => { event.preventDefault(); if (cid.trim() !== '') go(traceAt(cluster.id, cid.trim())) }}>
      <TextInput w={200} type="search" aria-label={t('error.cid')} placeholder={t('error.cid')} value={cid} onChange={(event) => setCid(event.currentTarget.value)} />
      <Button type="submit" variant="default">{t('messages.find')}</Button>
    </form>
  )
}
