// The common jobs from which a new integration starts.
import { Button, TextInput } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { ChevronRight, Plus, Search } from 'lucide-react'
import { Fragment, useState } from 'react'
import * as api from '../../../api/operations'
import { allDefinitions } from '../../../api/queries'
import type { Cluster, IntegrationStarter } from '../../../api/types'
import { href } from '../../../shared/router/router'
import { Confirm } from '../../../shared/ui/Confirm'
import { PageHeader } from '../../../shared/ui/PageHeader'
import { Failed, Shown } from '../../../shared/ui/states'
import { t } from '../../../text'
import { Drafts } from '../Drafts'
import { optionText } from './context'
import { type Draft, freeName, newDraft } from './draft'
import { groupJobs } from './jobs'
import { entriesOf } from './parts'
import { galleryQuery } from './queries'

export function Gallery({ cluster, onStart }: { cluster: Cluster; onStart: (draft: Draft) => void }) {
  const gallery = useQuery(galleryQuery(cluster.id, 'example'))
  const [job, setJob] = useState<string>()
  const [search, setSearch] = useState('')
  return (
    <div className="page">
      <PageHeader title={t('place.guide')} help={t('builder.gallery.help')}>
        <Button variant="default" component="a" href={href(['c', cluster.id, 'package'])}>{t('builder.gallery.code')}</Button>
      </PageHeader>
      <Drafts cluster={cluster} />
      <div className="toolbar">
        <TextInput
          type="search" w={340} aria-label={t('list.search')} placeholder={t('builder.gallery.search')} leftSection={<Search size={14} aria-hidden />}
          value={search} onChange={(event) => setSearch(event.currentTarget.value)}
        />
      </div>
      <Shown of={gallery}>{({ items }) => <Jobs all={items} search={search} onChoose={setJob} />}</Shown>
      {job !== undefined && <NameDialog cluster={cluster.id} job={job} onStart={onStart} onClose={() => setJob(undefined)} />}
    </div>
  )
}

function Jobs({ all, search, onChoose }: { all: readonly IntegrationStarter[]; search: string; onChoose: (id: string) => void }) {
  const groups = groupJobs(all, search)
  const cards = (jobs: readonly IntegrationStarter[]) => <div className="builder-gallery">{jobs.map((one) => <Job key={one.id} starter={one} onClick={() => onChoose(one.id)} />)}</div>
  if (groups.length === 0) return <><p role="status">{t('builder.gallery.nothing')}</p>{cards(all.filter((one) => one.id === 'blank'))}</>
  return groups.map(({ id, jobs }) => <section key={id} className="builder-jobs"><h2>{optionText('jobs', id)}</h2>{cards(jobs)}</section>)
}

function Job({ starter: { id, model }, onClick }: { starter: IntegrationStarter; onClick: () => void }) {
  const entries = entriesOf(newDraft(model, [])).slice(0, -1)
  return (
    <button type="button" className="builder-job" onClick={onClick}>
      <span className="builder-chain" aria-hidden>
        {id === 'blank' ? <span><Plus size={16} /></span> : entries.map(({ icon: Icon, at, member }) => (
          <Fragment key={at}>{(member?.list === 'steps' || member?.index === 0) && <ChevronRight size={14} />}<span><Icon size={16} /></span></Fragment>
        ))}
      </span>
      <strong>{optionText('job', id)}</strong>
      <span className="small quiet">{optionText('job', `${id}.help`)}</span>
    </button>
  )
}

/** The names of packages and definitions that a new integration could collide with. */
const useUsedNames = (cluster: string) =>
  useQuery({
    queryKey: ['c', cluster, 'integration-names'], gcTime: 0,
    queryFn: async ({ signal }) => {
      const [services, ...lists] = await Promise.all([api.listServices(cluster, {}, { signal }), ...['channel', 'job', 'outgoing', 'security'].map((kind) => allDefinitions(cluster, kind, signal))])
      return { names: new Set([...(services.items ?? []).map((one) => one.package), ...lists.slice(0, 2).flat().map((one) => one.name)]), definitions: lists.flat() }
    },
  })

function NameDialog({ cluster, job, onStart, onClose }: { cluster: string; job: string; onStart: (draft: Draft) => void; onClose: () => void }) {
  const queries = useQueryClient()
  const used = useUsedNames(cluster)
  const isUsed = (one: string) => used.data?.names.has(one) ?? false
  const [typed, setTyped] = useState<string>()
  const name = typed ?? freeName(job === 'blank' ? 'integration' : job, isUsed)
  const error = isUsed(name) ? t('guide.error.nameInUse', { name }) : !/^[A-Za-z][\w.-]{0,59}$/.test(name) && t('guide.error.name')
  const start = useMutation({
    mutationFn: () => queries.query({ ...galleryQuery(cluster, name), staleTime: 0 }), // its port must still be free
    onSuccess: ({ items }) => {
      const starter = items.find((one) => one.id === job)
      // A connection that remains from a deleted integration of this name is selected as an existing one.
      const added = starter?.definitions.filter((one) => !used.data?.definitions.some((other) => other.kind === one.kind && other.name === one.name)) ?? []
      if (starter) onStart(newDraft(starter.model, added))
    },
  })
  return (
    <Confirm calm title={optionText('job', job)} action={t('builder.continue')} ready={!error && used.isSuccess} busy={start.isPending} onConfirm={() => start.mutate()} onClose={onClose}>
      <TextInput
        data-autofocus label={t('guide.name')} description={t('builder.name.help')} spellCheck={false} value={name} error={error}
        onFocus={(event) => event.currentTarget.select()} onChange={(event) => setTyped(event.currentTarget.value)}
      />
      {(start.isError || used.isError) && <Failed error={start.error ?? used.error} />}
    </Confirm>
  )
}
