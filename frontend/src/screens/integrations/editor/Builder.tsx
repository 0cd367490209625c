// The integration builder: the gallery, the editor, and the result of saving.
import { useQuery } from '@tanstack/react-query'
import { type ComponentProps, useEffect, useState } from 'react'
import * as api from '../../../api/operations'
import type { Cluster } from '../../../api/types'
import { go, href, replace, type Route } from '../../../shared/router/router'
import { notify } from '../../../shared/ui/notice'
import { PageHeader } from '../../../shared/ui/PageHeader'
import { Loading, Shown } from '../../../shared/ui/states'
import { t } from '../../../text'
import './builder.css'
import { editDraft, getDraft, newDraft, restoreDraft, setDraft, useDraft } from './draft'
import { Editor } from './Editor'
import { Gallery } from './Gallery'
import { galleryQuery } from './queries'
import { withSample } from './Sample'
import type { Outcome } from './Save'
import { Saved } from './Saved'
import { draftId } from './stored'

/** `edit` names a saved integration, and `message` or `rejected` the input to use as its sample. */
export default function Builder({ cluster, route }: { cluster: Cluster; route: Route }) {
  const { mapping = '', edit = mapping, rejected, message = rejected } = route.query
  const id = draftId(cluster, edit)
  return edit === '' ? <New key={id} cluster={cluster} id={id} /> : <Existing key={id} cluster={cluster} id={id} name={edit} message={message} />
}

function New({ cluster, id }: { cluster: Cluster; id: string }) {
  useState(() => restoreDraft(id)) // before the first render, which would show the gallery
  const draft = useDraft(id)
  const [outcome, setOutcome] = useState<Outcome>()
  // A link to this page does not change the address, but must still open the gallery.
  useEffect(() => {
    const restart = ({ target }: MouseEvent) => {
      if (target instanceof Element && target.closest('a')?.hash === href(['c', cluster.id, 'guide'])) setOutcome(undefined)
    }
    document.addEventListener('click', restart)
    return () => document.removeEventListener('click', restart)
  }, [cluster.id])
  if (outcome) return <Saved cluster={cluster} outcome={outcome} onRestart={() => setOutcome(undefined)} />
  if (!draft) return <Gallery cluster={cluster} onStart={(started) => setDraft(id, started)} />
  return <WithGallery cluster={cluster} id={id} draft={draft} onSaved={(saved) => { setOutcome(saved); setDraft(id, undefined) }} onDiscard={() => setDraft(id, undefined)} />
}

function Existing({ cluster, id, name, message }: { cluster: Cluster; id: string; name: string; message: string | undefined }) {
  const draft = useDraft(id)
  const [outcome, setOutcome] = useState<Outcome>()
  const opening = useQuery({
    queryKey: ['integration-model', id], gcTime: 0, staleTime: Infinity, retry: false,
    queryFn: async ({ signal }) => {
      const opened = await api.openIntegration(cluster.id, { name }, { signal })
      // Unsaved changes are retained; if they are based on an earlier version, saving reports the conflict.
      restoreDraft(id, opened)
      const previous = getDraft(id)
      if (!previous || (previous.version === 0 && previous.opened?.base !== opened.base)) setDraft(id, newDraft(opened.model, [], opened))
      return opened.base
    },
  })
  useEffect(() => {
    if (!opening.isSuccess || !message) return
    editDraft(id, (now) => withSample({ ...now, selected: 'source' }, { message }))
    replace(href(['c', cluster.id, 'guide'], { edit: name }))
  }, [cluster.id, id, name, message, opening.isSuccess])
  const leave = () => {
    go(href(['c', cluster.id, 'integrations', name]))
    setDraft(id, undefined)
  }
  const finish = (result: Outcome) => {
    notify(t('builder.saved', { name }))
    if (result.definitions.length + result.saved.inactive.length === 0) return leave()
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
