// Dictionaries, which translate the codes of one system into those of another: tried, saved as
// a file, and replaced by one.
import { Button, Select, TextInput } from '@mantine/core'
import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { BookOpen } from 'lucide-react'
import { useState } from 'react'
import { base64Of } from '../../api/base64'
import type { OpenedFile } from '../../api/files'
import { saveFile } from '../../api/files'
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { useDefinitions } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster } from '../../api/types'
import { FilterBar } from '../../shared/list/FilterBar'
import { href } from '../../shared/router/router'
import { Confirm } from '../../shared/ui/Confirm'
import { fileName, pickFiles } from '../../shared/ui/file'
import { notify, notifyFailure } from '../../shared/ui/notice'
import { Blank, Failed, Shown } from '../../shared/ui/states'
import { t } from '../../text'
import { systemsOf } from './table'

export function Dictionaries({ cluster }: { cluster: Cluster }) {
  const all = useDefinitions(cluster.id, 'dictionary')
  const [file, setFile] = useState<{ name: string; file: OpenedFile }>()
  const writes = may(cluster, 'developer')
  const pick = (name: string) => pickFiles({ accept: ['.csv', '.json', '.txt'], title: t('dictionary.import') }, ({ files: [first] }) => { if (first) setFile({ name, file: first }) })
  const save = (name: string, format: string) => saveFile(`${fileName(name)}.${format}`, api.exportDictionary.request(cluster.id, { name, format }), t('action.save')).catch(notifyFailure)
  const make = writes && <Button component="a" href={href(['c', cluster.id, 'new', 'dictionary'])} data-new>{t('dictionary.new')}</Button>
  return (
    <Shown of={all}>
      {(list) => (list.length === 0 ? <Blank icon={BookOpen} title={t('dictionary.none')}><p className="quiet">{t('dictionary.help')}</p>{make}</Blank> : (
        <>
          <table className="plain" aria-label={t('dictionary.title')}>
            <thead><tr><th>{t('column.name')}</th><th>{t('dictionary.systems')}</th><th><span className="sr">{t('list.acts')}</span></th></tr></thead>
            <tbody>
              {list.map(({ name, spec, resolved }) => (
                <tr key={name}>
                  <td><a href={href(['c', cluster.id, 'd', 'dictionary', name])}>{name}</a></td>
                  <td>{systemsOf(tableOf(resolved ?? spec)).join(', ')}</td>
                  <td>
                    <div className="row end">
                      <Button variant="default" aria-label={`CSV: ${name}`} onClick={() => void save(name, 'csv')}>CSV</Button>
                      <Button variant="default" aria-label={`JSON: ${name}`} onClick={() => void save(name, 'json')}>JSON</Button>
                      {writes && <Button variant="default" aria-label={`${t('dictionary.import')}: ${name}`} onClick={() => pick(name)}>{t('dictionary.import')}</Button>}
                    </div>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
          <Translate cluster={cluster} tables={Object.fromEntries(list.map((one) => [one.name, systemsOf(tableOf(one.resolved ?? one.spec))]))} />
          {file && <Import cluster={cluster} {...file} onClose={() => setFile(undefined)} />}
        </>
      ))}
    </Shown>
  )
}

const tableOf = (spec: unknown): string => (spec as { table?: string }).table ?? ''

/** What a service would get for a code. */
function Translate({ cluster, tables }: { cluster: Cluster; tables: Readonly<Record<string, string[]>> }) {
  const [name, setName] = useState(Object.keys(tables)[0] ?? '')
  const systems = tables[name] ?? []
  const [pair, setPair] = useState<{ from?: string | undefined; to?: string | undefined }>({})
  const from = systems.find((one) => one === pair.from) ?? systems[0] ?? ''
  const to = systems.find((one) => one === pair.to) ?? systems[1] ?? ''
  const [code, setCode] = useState('')
  const act = useMutation({ mutationFn: () => api.translate(cluster.id, { name, from, to, code }) })
  const none = act.isError && problemOf(act.error).status === 404
  return (
    <section aria-labelledby="translate">
      <h2 id="translate">{t('dictionary.try')}</h2>
      <FilterBar onSubmit={() => act.mutate()}>
        <Select w={170} label={t('dictionary.one')} allowDeselect={false} data={Object.keys(tables)} value={name} onChange={(next) => { setName(next ?? ''); act.reset() }} />
        <Select w={130} label={t('filter.from')} allowDeselect={false} data={systems} value={from} onChange={(next) => setPair({ from: next ?? undefined, to })} />
        <Select w={130} label={t('filter.to')} allowDeselect={false} data={systems} value={to} onChange={(next) => setPair({ from, to: next ?? undefined })} />
        <TextInput w={150} label={t('dictionary.code')} value={code} onChange={(event) => { setCode(event.currentTarget.value); act.reset() }} />
        <Button type="submit" variant="default" disabled={code === ''} loading={act.isPending}>{t('dictionary.translate')}</Button>
        <output className="translated" style={{ paddingBottom: 'var(--sb-2)' }}>{act.data ? <code>{act.data.code}</code> : none && <span className="warn-text">{t('dictionary.noCode')}</span>}</output>
      </FilterBar>
      {act.isError && !none && <Failed error={act.error} />}
    </section>
  )
}

/** Says what a file would change before it does. */
function Import({ cluster, name, file, onClose }: { cluster: Cluster; name: string; file: OpenedFile; onClose: () => void }) {
  const [charset, setCharset] = useState('')
  const queries = useQueryClient()
  const send = async (dry_run: boolean) =>
    api.importDictionary(cluster.id, { name, body: { table: await base64(await file.content()), dry_run, ...(charset.trim() && { charset: charset.trim() }) } })
  const plan = useQuery({ queryKey: ['dictionary', cluster.id, name, file.name, file.size, charset], gcTime: 0, retry: false, queryFn: () => send(true) })
  const act = useMutation({
    mutationFn: () => send(false),
    onSuccess: () => {
      notify(t('dictionary.imported', { name }))
      void queries.invalidateQueries({ queryKey: ['c', cluster.id] })
      onClose()
    },
  })
  return (
    <Confirm title={t('dictionary.importTitle', { name, file: file.name })} action={t('dictionary.go')} calm busy={act.isPending} ready={plan.isSuccess && plan.data.added + plan.data.removed > 0} onConfirm={() => act.mutate()} onClose={onClose}>
      <Shown of={plan}>
        {({ lines, added, removed, notes }) => (
          <>
            <p role="status">{t('dictionary.plan', { n: lines, added, removed })}</p>
            {notes.length > 0 && <ul>{notes.slice(0, 20).map((one) => <li key={one}>{one}</li>)}</ul>}
          </>
        )}
      </Shown>
      <TextInput w={200} label={t('dictionary.charset')} placeholder="UTF-8, windows-1250" value={charset} onChange={(event) => setCharset(event.currentTarget.value)} />
      {act.isError && <Failed error={act.error} />}
    </Confirm>
  )
}

async function base64(content: Blob): Promise<string> {
  return base64Of(new Uint8Array(await content.arrayBuffer()))
}
