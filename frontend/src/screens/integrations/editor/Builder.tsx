// The integration builder: the gallery, the editor, and the result of saving.
import { useQuery } from '@tanstack/react-query'
import { type ComponentProps, useEffect, useState } from 'react'
import { problemOf } from '../../../api/http'
import * as api from '../../../api/operations'
import type { Cluster } from '../../../api/types'
import { go, href, replace, type Route } from '../../../shared/router/router'
import { notify } from '../../../shared/ui/notice'
import { PageHeader } from '../../../shared/ui/PageHeader'
import { Loading, Shown } from '../../../shared/ui/states'
import { t } from '../../../text'
import './builder.css'
import { carry } from './carry'
import { type Draft, editDraft, getDraft, newDraft, restoreDraft, setDraft, useDraft } from './draft'
import { Editor } from './Editor'
import { Gallery } from './Gallery'
import { galleryQuery } from './queries'
import { withSample } from './Sample'
import type { Outcome } from './Save'
import { Saved } from './Saved'
import { draftId, newDraftId } from './stored'

/** `edit` names a saved integration, and `message` or `rejected` the input to use as its sample. `draft` identifies a new one. */
export default function Builder({ cluster, route }: { cluster: Cluster; route: Route }) {
  const { mapping = '', edit = mapping, rejected, message = rejected, draft: key } = route.query
  if (edit !== '') return <Existing key={draftId(cluster, edit)} cluster={cluster} id={draftId(cluster, edit)} name={edit} message={message} />
  return key ? <New key={newDraftId(cluster, key)} cluster={cluster} id={newDraftId(cluster, key)} /> : <Start cluster={cluster} />
}

function Start({ cluster }: { cluster: Cluster }) {
  const start = (draft: Draft) => {
    const key = Date.now().toString(36)
    setDraft(newDraftId(cluster, key), draft)
    go(href(['c', cluster.id, 'guide'], { draft: key }))
  }
  return <Gallery cluster={cluster} onStart={start} />
}

function New({ cluster, id }: { cluster: Cluster; id: string }) {
  useState(() => restoreDraft(id)) // before the first render, which would show the gallery
  const draft = useDraft(id)
  const [outcome, setOutcome] = useState<Outcome>()
  const gallery = href(['c', cluster.id, 'guide'])
  if (outcome) return <Saved cluster={cluster} outcome={outcome} onRestart={() => go(gallery)} />
  if (!draft) return <Start cluster={cluster} />
  const discard = () => {
    replace(gallery)
    setDraft(id, undefined)
  }
  return <WithGallery cluster={cluster} id={id} draft={draft} onSaved={(saved) => { setOutcome(saved); setDraft(id, undefined) }} onDiscard={discard} />
}

/** Unsaved changes are carried onto the saved version, and outlive its deletion. Conflicts wait for the review. */
async function open(cluster: string, id: string, name: string, signal: AbortSignal): Promise<void> {
  const opened = await api.openIntegration(cluster, { name }, { signal }).catch((error: unknown) => {
    if (problemOf(error).status !== 404) throw error
    restoreDraft(id)
    if (!getDraft(id)?.version) throw error
    return undefined
  })
  restoreDraft(id, opened)
  const previous = getDraft(id)
  if (previous && previous.opened?.base === opened?.base) return
  if (previous?.version) await carry(cluster, id)
  else if (opened) setDraft(id, newDraft(opened.model, [], opened))
}

function Existing({ cluster, id, name, message }: { cluster: Cluster; id: string; name: string; message: string | undefined }) {
  const draft = useDraft(id)
  const [outcome, setOutcome] = useState<Outcome>()
  const opening = useQuery({
    queryKey: ['integration-model', id], gcTime: 0, staleTime: Infinity, retry: false,
    queryFn: ({ signal }) => open(cluster.id, id, name, signal).then(() => true),
  })
  useEffect(() => {
    if (!opening.isSuccess || !message) return
    editDraft(id, (now) => withSample({ ...now, selected: 'source' }, { message }))
    replace(href(['c', cluster.id, 'guide'], { edit: name }))
  }, [cluster.id, id, name, message, opening.isSuccess])
  const leave = () => {
    go(href(['c', cluster.id, 'integrations', ...(draft?.opened ? [name] : [])]))
    setDraft(id, undefined)
  }
  const finish = (result: Outcome) => {
    notify(t('builder.saved', { name }))
    if (draft?.opened && result.definitions.length + result.saved.inactive.length === 0) return leave()
    setOutcome(result)
    return setDraft(id, undefined)
  }
  if (outcome) return <Saved cluster={cluster} outcome={outcome} onRestart={undefined} />
  if (!opening.isSuccess || !draft) return <div className="page"><PageHeader title={name} /><Shown of={opening}>{() => <Loading />}</Shown></div>
  return <WithGallery cluster={cluster} id={id} draft={draft} onSaved={finish} onDiscard={leave} />
}

function WithGallery(props: Omit<ComponentProps<typeof Editor>, 'gallery'>) {
  const [name] = useState(/^[A-Za-z][\w.-]{0,59}$/.test(props.draft.model.name) ? props.draft.model.name : 'integration')
  const gallery = useQuery(galleryQuery(props.cluster.id, name))
  return <Shown of={gallery}>{(starters) => <Editor {...props} gallery={starters} />}</Shown>
}
