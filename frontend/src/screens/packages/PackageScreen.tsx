// A package as files: opens what is in force, any older version, or a new one, and edits it.
import { Button, SegmentedControl, TextInput } from '@mantine/core'
import { useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { type Opened, useDropped } from '../../api/files'
import { problemOf } from '../../api/http'
import { useServices } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster, GeneratedClient, Service } from '../../api/types'
import { forgetDraft, justMade, readDraft, wasJustMade, writeDraft } from '../../shared/packages/drafts'
import { type Draft, type Files, inForce, isPython, nameIn, withDraft } from '../../shared/packages/files'
import { fetchSource, useSource } from '../../shared/packages/queries'
import { chosenFiles, greeting, type TemplateChoice, TemplatePicker } from '../../shared/packages/TemplatePicker'
import { Viewer } from '../../shared/packages/Viewer'
import { go, href, type Route } from '../../shared/router/router'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { pickFiles } from '../../shared/ui/file'
import { notify } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Failed, Shown } from '../../shared/ui/states'
import { roleName, t } from '../../text'
import { ImportOpenApi } from './ImportOpenApi'
import { ImportWsdl } from './ImportWsdl'
import { PackageEditor } from './PackageEditor'
import { read } from './picked'
import { type PackageLanguage, template } from './template'

export default function PackageScreen({ cluster, route }: { cluster: Cluster; route: Route }) {
  const services = useServices(cluster.id)
  const name = route.path[3]
  return (
    <div className="page full">
      <Shown of={services}>
        {(list) => name === undefined
          ? <NewPackage cluster={cluster} services={list} initial={route.query.template === 'workflow' ? { ...greeting, kind: 'workflow' } : greeting} />
          : <Opening key={`${name} ${route.query.hash ?? ''} ${route.query.cause ?? ''}`} cluster={cluster} name={name} services={list} query={route.query} />}
      </Shown>
    </div>
  )
}

/** Reads the files that the edit begins from: those of the draft, of the version asked for, or of the one in force. */
function Opening({ cluster, name, services, query }: { cluster: Cluster; name: string; services: Service[]; query: Route['query'] }) {
  const [draft, setDraft] = useState<Draft>(() => readDraft(cluster.id, name))
  const now = inForce(services, name)
  const [first, setFirst] = useState(now?.hash ?? '')
  if (!draft && first === '' && now) setFirst(now.hash) // the cached list did not have the package yet
  const [round, setRound] = useState(0)
  const [fresh] = useState(() => wasJustMade(name))
  const restored = fresh ? undefined : draft?.at
  const from = draft ? draft.from : round > 0 ? first : (query.hash ?? first)
  const base = draft ? draft.base : first
  const source = useSource(cluster.id, now?.services, from || undefined)
  const discard = () => {
    forgetDraft(cluster.id, name)
    setDraft(null)
    setFirst(now?.hash ?? '')
    setRound((before) => before + 1)
  }
  const own = { cluster, name, now, place: query, discard }
  if (from === '' && !draft) return <Blank title={t('package.gone', { name })}><a href={href(['c', cluster.id, 'services'])}>{t('place.services')}</a></Blank>
  if (from === '') return <PackageEditor {...own} start={{ base, from, opened: {}, files: withDraft({}, draft?.files ?? {}), restored }} />
  if (!now || source.isError) {
    return (
      <>
        <PageHeader title={name} />
        <Failed error={source.error ?? new Error(t('package.lost', { hash: from.slice(0, 12) }))} retry={() => void source.refetch()} />
        {draft && <div><Button variant="default" onClick={discard}>{t('action.discard')}</Button></div>}
      </>
    )
  }
  return (
    <Shown of={source}>
      {({ files }) => may(cluster, isPython(files) ? 'admin' : 'developer')
        ? <PackageEditor key={from + String(round)} {...own} start={{ base, from, opened: files, files: draft ? withDraft(files, draft.files) : files, restored }} />
        : <><PageHeader title={name} />{isPython(files) && <p className="quiet">{t('package.pythonRole')}</p>}<Viewer files={files} place={query} /></>}
    </Shown>
  )
}

const languages = [{ value: 'typescript', label: 'TypeScript' }, { value: 'python', label: 'Python' }]

/** A new package: from a template, or from files of this machine. */
function NewPackage({ cluster, services, initial }: { cluster: Cluster; services: Service[]; initial: TemplateChoice }) {
  const queries = useQueryClient()
  const [name, setName] = useState('')
  const [fault, setFault] = useState('')
  const [language, setLanguage] = useState<PackageLanguage>('typescript')
  const [choice, setChoice] = useState(initial)
  const denied = language === 'python' && !may(cluster, 'admin')
  const begin = (wanted: string, files: Files) => {
    const now = inForce(services, wanted)
    if (readDraft(cluster.id, wanted)) { setFault(t('package.hasDraft', { name: wanted })); return }
    // A name that is in force is an edit of that package: its files are what is compared with.
    if (now) {
      const key = ['source', cluster.id, now.hash]
      void queries.fetchQuery({ queryKey: key, staleTime: Infinity, queryFn: ({ signal }) => fetchSource(cluster.id, now.services, now.hash, signal) })
        .then((source) => { writeDraft(cluster.id, wanted, { base: now.hash, from: now.hash, opened: source.files, files }); justMade(wanted); go(href(['c', cluster.id, 'package', wanted])) }, (error: unknown) => setFault(problemOf(error).detail ?? ''))
      return
    }
    writeDraft(cluster.id, wanted, { base: '', from: '', opened: {}, files })
    justMade(wanted); go(href(['c', cluster.id, 'package', wanted]))
  }
  const take = async (opened: Opened) => {
    try {
      const { files, skipped } = await read(opened)
      if (skipped.length > 0) notify(t('package.skipped', { files: skipped.join(', ') }), true)
      const guess = nameIn(files) || opened.root || (Object.keys(files).length === 1 ? (Object.keys(files)[0] as string).replace(/\.(m?[tj]s|py)$/, '') : name.trim())
      if (Object.keys(files).length === 0) return
      if (guess === '') setFault(t('package.needsName'))
      else begin(guess, files)
    } catch (error) {
      setFault(problemOf(error).detail ?? '')
    }
  }
  const fromTemplate = (chosen: string) =>
    chosenFiles(cluster.id, choice, chosen, language).then((files) => begin(chosen, files ?? template(chosen, language, choice.kind)), (error: unknown) => setFault(problemOf(error).detail ?? ''))
  useDropped('package', (opened) => void take(opened))
  const pick = (folder: boolean) => pickFiles({ folder, multiple: true, title: t('package.pick') }, take)
  if (!may(cluster, 'developer')) return <Blank title={t('error.title.forbidden')}><p>{t('role.needs', { role: roleName('developer') })}</p></Blank>
  return (
    <div className="form">
      <PageHeader title={t('package.new')} help={t('package.newHelp')} />
      <TemplatePicker cluster={cluster.id} value={choice} onChange={setChoice} />
      <form className="row" style={{ alignItems: 'flex-end' }} onSubmit={(event) => { event.preventDefault(); if (name.trim() !== '') inForce(services, name.trim()) ? setFault(t('package.taken', { name: name.trim() })) : void fromTemplate(name.trim()) }}>
        <TextInput className="grow" label={t('package.name')} data-autofocus value={name} maxLength={150} onChange={(event) => { setName(event.currentTarget.value); setFault('') }} />
        <SegmentedControl aria-label={t('package.language')} value={language} onChange={(next) => setLanguage(next === 'python' ? next : 'typescript')} data={languages} />
        <Button type="submit" disabled={name.trim() === '' || denied}>{t('package.fromTemplate')}</Button>
      </form>
      {language === 'python' && <div className="quiet small">{t('package.pythonRole')} {t('package.pythonHelp')}</div>}
      <div className="row wrap">
        <Button variant="default" onClick={() => pick(true)}>{t('package.fromFolder')}</Button>
        <Button variant="default" onClick={() => pick(false)}>{t('package.fromFiles')}</Button>
        <span className="quiet small">{t('package.drop')}</span>
      </div>
      <FromDocument cluster={cluster} services={services} name={name.trim()} />
      {fault && <div className="box bad" role="alert">{fault}</div>}
      <div><CopyCommand words={['new', choice.kind === 'workflow' && '--workflow', ...(language === 'python' ? ['--python'] : []), name.trim() || 'orders']} /></div>
    </div>
  )
}

/** Without a name, the package is named after the connection. */
function FromDocument({ cluster, services, name }: { cluster: Cluster; services: Service[]; name: string }) {
  const [open, setOpen] = useState<'openapi' | 'wsdl'>()
  const Import = open === 'wsdl' ? ImportWsdl : ImportOpenApi
  const conflict = (_: GeneratedClient, connection: string) => {
    const wanted = name || connection
    if (inForce(services, wanted)) return t('package.taken', { name: wanted })
    return readDraft(cluster.id, wanted) ? t('package.hasDraft', { name: wanted }) : undefined
  }
  const begin = ({ path, source, example }: GeneratedClient, connection: string) => {
    const wanted = name || connection
    const files = Object.fromEntries(Object.entries({ ...example, [path]: source }).map(([file, text]) => [file, { text }]))
    if (!writeDraft(cluster.id, wanted, { base: '', from: '', opened: {}, files })) throw new Error(t('openapi.noStorage'))
    justMade(wanted)
    go(href(['c', cluster.id, 'package', wanted], { file: 'src/example.ts' }))
  }
  return (
    <div className="row wrap">
      <Button variant="default" onClick={() => setOpen('openapi')}>{t('openapi.start')}</Button>
      <Button variant="default" onClick={() => setOpen('wsdl')}>{t('soap.client.start')}</Button>
      {open && <Import cluster={cluster} conflict={conflict} onDone={begin} onClose={() => setOpen(undefined)} />}
    </div>
  )
}
