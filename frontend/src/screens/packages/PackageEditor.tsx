// Edits the files of a package: faults as they are typed, tests, deployment, drafts, conflicts.
import { Button } from '@mantine/core'
import { useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useMemo, useState } from 'react'
import type { BuildMessage, Cluster, Deployed } from '../../api/types'
import { CodeEditor } from '../../shared/code/CodeEditor'
import type { CodeEditorProps } from '../../shared/code/types'
import { ResendProgress } from '../../shared/messages/ResendProgress'
import { Dependencies } from '../../shared/packages/Dependencies'
import type { Edit } from '../../shared/packages/drafts'
import { changedFiles, dependencyFile, type Files, firstFile, type InForce, isText, languageOf, textOf } from '../../shared/packages/files'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank } from '../../shared/ui/states'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'
import type { Place } from './BuildMessages'
import { Deploy } from './Deploy'
import { FileSide } from './FileSide'
import { FixBar } from './FixBar'
import { Overtaken } from './Overtaken'
import { Panel } from './Panel'
import { type Check, useLastChange } from './queries'
import { useCompletions } from './typecheck/useCompletions'
import type { TypeCheck } from './typecheck/useTypeCheck'
import { type Fix, useFix } from './useFix'
import { usePackageEdit } from './usePackageEdit'
import { usePackageFaults } from './usePackageFaults'
import { useTaking } from './useTaking'

interface Props {
  cluster: Cluster
  name: string
  /** What is in force of the package now. */
  now: InForce | undefined
  /** Where the edit begins. */
  start: Edit
  /** The position to open, and the failure group to fix. */
  place: { file?: string | undefined; line?: string | undefined; cause?: string | undefined }
  discard: () => void
}

export function PackageEditor({ cluster, name, now, start, place, discard }: Props) {
  const { edit, setEdit, kept, forget } = usePackageEdit(cluster.id, name, start)
  const { files } = edit
  const fix = useFix(cluster, name, now, files, place.cause)
  const { path, setPath, at, setAt, goTo } = usePosition(files, place, fix.marker)
  const [step, setStep] = useState<Step>()
  const [refused, setRefused] = useState<BuildMessage[]>([])
  const changed = useMemo(() => new Set(changedFiles(edit.opened, files).map((one) => one.path)), [edit.opened, files])
  const { check, types, messages, faulty, warnings, diagnostics } = usePackageFaults(cluster, name, files, path, refused)
  const behind = now !== undefined && now.hash !== edit.base
  const change = (next: Files, shown: string) => {
    setRefused([])
    setEdit((before) => ({ ...before, files: next }))
    setPath(shown)
  }
  const take = useTaking(cluster.id, name, (more) => change({ ...files, ...more }, firstFile(more, undefined)))
  const refuse = (found: BuildMessage[]) => {
    setRefused(found)
    const located = found.find((one) => one.file)
    if (located) goTo(located)
  }
  const review = () => setStep(behind ? 'conflict' : 'deploy')
  return (
    <>
      <Head name={name} edit={edit} changed={changed.size}>
        {changed.size > 0 && <Button variant="default" onClick={() => { forget(); discard() }}>{t('action.discard')}</Button>}
        <Button disabled={edit.from === now?.hash && changed.size === 0} onClick={review}>{t('deploy.go')}…</Button>
      </Head>
      {!kept && <div className="box warn" role="alert">{t('package.noRoom')}</div>}
      {behind && <Behind cluster={cluster} service={now.services[0]} onShow={() => setStep('conflict')} />}
      <FixBar cluster={cluster} fix={fix} deployed={now?.hash} edited={changed.size > 0} />
      <div className="package">
        <FileSide cluster={cluster} files={files} chosen={path} faulty={faulty} changed={changed} onChoose={(next) => { setPath(next); setAt(undefined) }} onChange={change} onPicked={take} />
        <div className="main-part">
          <FileEditor cluster={cluster} files={files} path={path} at={at} diagnostics={diagnostics} marker={fix.marker?.file === path ? fix.marker : undefined} onSave={review} onChange={(text) => change({ ...files, [path]: { text } }, path)} />
          <Panel cluster={cluster} name={name} files={files} check={check} types={types} messages={messages} warnings={warnings} fix={fix} onGo={goTo} />
        </div>
      </div>
      <Steps
        cluster={cluster} name={name} now={now} edit={edit} check={check} types={types} fix={fix} step={step} onStep={setStep} onRefused={refuse}
        onDeployed={(next) => { setRefused([]); setEdit(next) }}
        onMerged={(next) => { setEdit(next); setPath((old) => (next.files[old] ? old : firstFile(next.files, undefined))) }}
      />
    </>
  )
}

/** The open file and the position to scroll to, which follows a new marker. */
function usePosition(files: Files, place: Props['place'], marker: Fix['marker']) {
  const [path, setPath] = useState(() => firstFile(files, place.file))
  const [at, setAt] = useState(() => (place.line ? { line: Number(place.line) || 1, column: 1 } : undefined))
  const goTo = (to: Place) => {
    if (files[to.file]) setPath(to.file)
    setAt({ line: to.line || 1, column: to.column || 1 })
  }
  const [followed, setFollowed] = useState(marker)
  if (marker !== followed) {
    setFollowed(marker)
    if (marker && files[marker.file]) goTo({ ...marker, column: 1 })
  }
  return { path, setPath, at, setAt, goTo }
}

function Head({ name, edit: { base, from, restored }, changed, children }: { name: string; edit: Edit; changed: number; children: ReactNode }) {
  const old = from !== base && from !== ''
  return (
    <PageHeader
      title={name}
      help={(
        <div className="quiet small">
          {base === '' ? t('package.isNew') : <>{t('package.began', { hash: from.slice(0, 12) })}{old && <> {t('package.older')}</>}</>}
          {base !== '' && changed > 0 && <> · {t('package.changed', { n: changed })}</>}
          {restored && changed > 0 && <> · {t('package.restored')} <Ago at={restored} /></>}
        </div>
      )}
    >
      {children}
    </PageHeader>
  )
}

function Behind({ cluster, service, onShow }: { cluster: Cluster; service: string | undefined; onShow: () => void }) {
  const last = useLastChange(cluster.id, service, true)
  return (
    <div className="box warn row" role="status">
      <span className="grow">{last.data ? <>{t('package.behindBy', { name: last.data.actor })} <Ago at={last.data.at} />.</> : t('package.behind')} {t('conflict.safe')}</span>
      <Button variant="default" onClick={onShow}>{t('conflict.look')}</Button>
    </div>
  )
}

interface FileProps extends Pick<CodeEditorProps, 'at' | 'diagnostics' | 'marker' | 'onSave' | 'onChange'> {
  cluster: Cluster
  files: Files
  path: string
}

function FileEditor({ cluster, files, path, ...code }: FileProps) {
  const completions = useCompletions(cluster, files, path)
  const file = files[path]
  if (file === undefined) return <Blank title={t('files.none')} />
  if (!isText(file)) return <Blank title={t('source.binary')} />
  if (path === dependencyFile) return <Dependencies text={textOf(file)} />
  const language = languageOf(path)
  return <CodeEditor fill label={t('source.of', { path })} value={textOf(file)} language={language} document={path} {...code} {...(language === 'typescript' ? completions : {})} />
}

type Step = 'deploy' | 'conflict' | undefined

interface StepsProps extends Pick<Props, 'cluster' | 'name' | 'now'> {
  edit: Edit
  check: Check
  types: TypeCheck
  fix: Fix
  step: Step
  onStep: (step: Step) => void
  onRefused: (found: BuildMessage[]) => void
  /** Both hand on the edit that begins then. */
  onDeployed: (next: Edit) => void
  onMerged: (next: Edit) => void
}

function Steps({ cluster, name, now, edit, check, types, fix, step, onStep, onRefused, onDeployed, onMerged }: StepsProps) {
  const queries = useQueryClient()
  const { files } = edit
  const close = () => onStep(undefined)
  const anew = () => queries.invalidateQueries({ queryKey: ['c', cluster.id] })
  const deployed = (done: Deployed) => {
    const hash = done.packages[0]?.hash ?? ''
    onDeployed({ base: hash, from: hash, opened: files, files })
    queries.setQueryData(['source', cluster.id, hash], { package: name, hash, files })
    void anew()
  }
  if (fix.resending.sent) return <ResendProgress cluster={cluster} of={fix.resending} onClose={fix.resending.reset} />
  if (step === 'deploy') {
    return (
      <Deploy
        cluster={cluster} name={name} base={edit.base} now={now} files={files} check={check} types={types} onClose={close} onDone={deployed}
        resend={fix.group && { count: fix.group.count, start: () => { close(); void fix.resend() } }}
        onOvertaken={() => { onStep('conflict'); void anew() }} onRefused={(found) => { onRefused(found); close() }}
      />
    )
  }
  if (step !== 'conflict' || !now) return null
  return (
    <Overtaken
      cluster={cluster} now={now} base={edit.base} opened={edit.opened} from={edit.from} mine={files} onClose={close}
      onMerged={(theirs, merged) => { onMerged({ ...edit, base: now.hash, from: now.hash, opened: theirs, files: merged }); close() }}
    />
  )
}
