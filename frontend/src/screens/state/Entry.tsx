// One entry: its value, which can be changed unless somebody else was faster, and its end.
import { Button, TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { problemOf } from '../../api/http'
import { writeJSON } from '../../api/json'
import { may } from '../../api/role'
import type { Cluster, KeyValue } from '../../api/types'
import { CodeEditor } from '../../shared/code/CodeEditor'
import { go, href } from '../../shared/router/router'
import { notify } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Failed, Shown } from '../../shared/ui/states'
import { In } from '../../shared/ui/time'
import { t } from '../../text'
import { DeleteEntries } from './DeleteEntries'
import { sizeText, typeText } from './labels'
import { putEntry, useEntry } from './queries'
import { leftOf, parsed } from './value'

export function EntryScreen({ cluster, name }: { cluster: Cluster; name: string }) {
  const entry = useEntry(cluster, name)
  const [deleting, setDeleting] = useState(false)
  const all = href(['c', cluster.id, 'state'])
  if (!entry.data && entry.isError && problemOf(entry.error).status === 404) return <Blank title={t('definition.gone', { name })}><a href={all}>{t('place.state')}</a></Blank>
  return (
    <div className="page">
      <PageHeader
        title={name}
        help={entry.data && <div className="quiet small">{typeText(entry.data.type)}, {sizeText(entry.data)}{entry.data.expires && <> · {t('state.expires')} <In at={entry.data.expires} /></>}</div>}
        command={{ cluster, words: ['kv', 'get', name] }}
        menu={[entry.data && may(cluster, 'operator') && { title: t('action.delete'), run: () => setDeleting(true), danger: true }]}
      />
      <Shown of={entry}>{(data) => <Edit key={entry.dataUpdatedAt} cluster={cluster} entry={data} again={() => void entry.refetch()} />}</Shown>
      {deleting && <DeleteEntries cluster={cluster} keys={[name]} onDone={() => go(all)} onClose={() => setDeleting(false)} />}
    </div>
  )
}

function Edit({ cluster, entry, again }: { cluster: Cluster; entry: KeyValue; again: () => void }) {
  const stored = writeJSON(entry.value, 2) ?? ''
  const [text, setText] = useState(stored)
  const [expires, setExpires] = useState<string>()
  const queries = useQueryClient()
  const now = parsed(text)
  const writes = may(cluster, 'operator') && entry.type === 'value'
  const changed = text !== stored || expires !== undefined
  const save = useMutation({
    mutationFn: () => {
      const end = expires ?? leftOf(entry.expires)
      return putEntry(cluster, entry.key, { value: 'value' in now ? now.value : null, was: entry.value, ...(end && { expires_in: end }) })
    },
    onSuccess: () => {
      notify(t('state.saved', { name: entry.key }))
      void queries.invalidateQueries({ queryKey: ['c', cluster.id, 'kv'] })
      again()
    },
  })
  const conflict = save.isError && problemOf(save.error).status === 409
  return (
    <form className="form" onSubmit={(event) => { event.preventDefault(); save.mutate() }}>
      <CodeEditor label={t('state.value')} language="json" value={text} {...(writes && { onChange: setText })} />
      {entry.partial && <p className="quiet small">{t('state.partial')}</p>}
      {'fault' in now && writes && <div className="small bad-text" role="alert">{t('state.fault', { why: now.fault })}</div>}
      {save.isError && (conflict ? <div className="box warn" role="alert">{t('state.conflict')} <Button variant="default" onClick={again}>{t('state.again')}</Button></div> : <Failed error={save.error} />)}
      {writes && (
        <div className="row wrap" style={{ alignItems: 'flex-end' }}>
          <TextInput w={200} label={t('state.expiresIn')} placeholder={entry.expires ? '' : t('time.never')} value={expires ?? leftOf(entry.expires) ?? ''} onChange={(event) => setExpires(event.currentTarget.value)} />
          <Button type="submit" disabled={!changed || 'fault' in now} loading={save.isPending}>{t('action.save')}</Button>
          {changed && <Button variant="default" onClick={() => { setText(stored); setExpires(undefined) }}>{t('action.discard')}</Button>}
        </div>
      )}
      {!writes && entry.type !== 'value' && <p className="quiet small">{t('state.looksOnly')}</p>}
    </form>
  )
}
