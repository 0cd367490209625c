// The deployment of a package: what it changes, then what each node makes of it.
import { Button, Checkbox, TextInput } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { useMemo, useState } from 'react'
import { problemOf } from '../../api/http'
import { isObject } from '../../api/pointer'
import type { BuildMessage, Cluster, Deployed, DeployedVersion } from '../../api/types'
import { Consequences } from '../../shared/changes/Consequences'
import type { Files, InForce } from '../../shared/packages/files'
import { FilesDiff } from '../../shared/packages/FilesDiff'
import { useSource } from '../../shared/packages/queries'
import { Warnings } from '../../shared/changes/Warnings'
import { warningTexts } from '../../shared/packages/queries'
import { RehearsalBox } from '../../shared/rehearsal/RehearsalBox'
import { useRehearsal } from '../../shared/rehearsal/useRehearsal'
import { useConfirmations, warningsOf } from '../../shared/ui/confirmations'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { Failed, Loading, Shown } from '../../shared/ui/states'
import { StatusBadge } from '../../shared/ui/Status'
import { TypedName, useTypedName } from '../../shared/ui/TypedName'
import { t } from '../../text'
import { TypeStatus } from './CheckStatus'
import { ResendButton } from './FixBar'
import { type Check, deploy, useNodesDeployed } from './queries'
import type { TypeCheck } from './typecheck/useTypeCheck'

interface Props {
  cluster: Cluster
  name: string
  base: string
  /** The active version; undefined for a new package. */
  now: InForce | undefined
  files: Files
  check: Check
  types: TypeCheck
  /** The unresolved messages that this deployment is meant to fix. */
  resend: { count: number; start: () => void } | undefined
  onDone: (done: Deployed) => void
  onRefused: (messages: BuildMessage[]) => void
  onOvertaken: () => void
  onClose: () => void
}

export function Deploy({ cluster, name, base, now, files, check, types, resend, onDone, onRefused, onOvertaken, onClose }: Props) {
  const [reason, setReason] = useState('')
  const [force, setForce] = useState(false)
  const act = useMutation({
    mutationFn: () => {
      const real = check.checked?.package ?? name
      return deploy(cluster, { packages: [{ name, files }], base: { [real]: real === name ? base : '' }, ...(reason && { reason }), ...(force && { force }) })
    },
    onSuccess: onDone,
    onError: (error) => {
      const problem = problemOf(error)
      if (problem.messages && problem.messages.length > 0) onRefused(problem.messages)
      else if (overtaken(problem.current)) onOvertaken()
    },
  })
  const gone = check.checked?.changes.filter((one) => one.op === 'delete') ?? []
  const typed = useTypedName(cluster, cluster.protected && gone.length > 0)
  const confirmations = useConfirmations(check.checked?.consequences)
  const answered = typed.right && confirmations.complete
  const ready = check.fresh && check.checked?.ok === true && answered && !act.isPending
  return (
    <Dialog onClose={onClose} title={t('deploy.title', { name })} size="xl">
      {act.data ? <Result cluster={cluster} done={act.data} resend={resend} onClose={onClose} /> : (
        <form onSubmit={(event) => { event.preventDefault(); if (ready) act.mutate() }}>
          <Consequences of={confirmations} />
          <Preview check={check} />
          {check.checked?.ok && <TypeErrors types={types} />}
          {now && check.fresh && check.checked?.ok && check.checked.changes.length > 0 && <Rehearsal cluster={cluster} name={name} files={files} />}
          <CodeChanges cluster={cluster} now={now} files={files} />
          {gone.length > 0 && <div className="box bad">{t('deploy.deletes', { services: gone.map((one) => one.service).join(', ') })}</div>}
          <TextInput label={t('deploy.reason')} data-autofocus maxLength={500} value={reason} onChange={(event) => setReason(event.currentTarget.value)} />
          {act.isError && <div style={{ marginTop: 'var(--sb-3)' }}><Failed error={act.error} /></div>}
          {act.isError && problemOf(act.error).status === 409 && <Checkbox mt="sm" label={t('deploy.force')} checked={force} onChange={(event) => setForce(event.currentTarget.checked)} />}
          <TypedName of={typed} mt="md" />
          <div className="row dialog-buttons">
            <CopyCommand cluster={cluster} words={['deploy', name, '--wait', reason && '--reason', reason, force && '--force']} />
            <span className="grow" />
            <Button variant="default" onClick={onClose}>{t('action.cancel')}</Button>
            <Button type="submit" color={gone.length > 0 ? 'red' : undefined} disabled={!ready} loading={act.isPending}>{t('deploy.go')}</Button>
          </div>
        </form>
      )}
    </Dialog>
  )
}

const overtaken = (current: unknown): current is DeployedVersion => isObject(current) && typeof current.hash === 'string' && typeof current.package === 'string'

function Rehearsal({ cluster, name, files }: Pick<Props, 'cluster' | 'name' | 'files'>) {
  const rehearsing = useRehearsal(cluster, useMemo(() => ({ packages: [{ name, files }] }), [name, files]))
  return <RehearsalBox cluster={cluster} of={rehearsing} />
}

function Preview({ check }: { check: Check }) {
  if (check.error !== undefined) return <Failed error={check.error} />
  if (!check.fresh || !check.checked) return <Loading />
  const { checked } = check
  if (!checked.ok) return <div className="box bad" role="alert">{t('check.bad', { n: checked.messages.length })}</div>
  if (checked.changes.length === 0) return <p>{t('deploy.nothing')}</p>
  return (
    <>
      <p>{t('deploy.what', { hash: (checked.hash ?? '').slice(0, 12) })}</p>
      <ul className="marks">
        {checked.changes.map((one) => <li key={one.service} data-op={one.op}><span className="tag">{t(`op.${one.op as 'create'}`)}</span> {one.service}</li>)}
      </ul>
      <Warnings of={warningsOf({ warnings: warningTexts(checked.warnings), consequences: checked.consequences })} />
    </>
  )
}

function TypeErrors({ types }: { types: TypeCheck }) {
  if (types.state === 'off') return null
  if (types.state !== 'done' || types.problems.length === 0) return <p className="quiet small" role="status"><TypeStatus types={types} /></p>
  return (
    <div className="box warn small" role="status">
      <strong>{t('types.bad', { n: types.problems.length })}</strong>
      {types.problems.slice(0, 5).map((one, i) => <div key={i}><code>{one.file}:{one.line}</code> {one.message.split('\n')[0]}</div>)}
    </div>
  )
}

/** Compares the files with the active version, which is not always the one that was opened. */
function CodeChanges({ cluster, now, files }: Pick<Props, 'cluster' | 'now' | 'files'>) {
  const active = useSource(cluster.id, now?.services, now?.hash)
  return (
    <section className="deploy-diff" tabIndex={0} aria-label={t('changes.title')}>
      {now ? <Shown of={active}>{(source) => <FilesDiff before={source.files} after={files} />}</Shown> : <FilesDiff before={{}} after={files} open={0} />}
    </section>
  )
}

/** One line a node, until each runs the code or cannot. */
function Result({ cluster, done, resend, onClose }: Pick<Props, 'cluster' | 'resend' | 'onClose'> & { done: Deployed }) {
  const nodes = useNodesDeployed(cluster.id, done)
  const list = nodes.data ?? done.nodes.map((one) => ({ name: one.name, state: one.ok ? 'runs' as const : 'failed' as const, why: one.error ?? '' }))
  const bad = list.filter((one) => one.state === 'failed').length
  const waits = list.some((one) => one.state === 'waits')
  return (
    <>
      <p role="status"><strong>{waits ? t('deploy.waits', { revision: done.revision }) : bad > 0 ? t('deploy.some', { n: bad, all: list.length }) : t('deploy.done', { revision: done.revision, n: list.length })}</strong></p>
      <ul className="marks">
        {list.map((one) => (
          <li key={one.name}><StatusBadge tone={one.state === 'runs' ? 'ok' : one.state === 'failed' ? 'critical' : 'waiting'} label={one.name} /> {t(`deploy.node.${one.state}`)} {one.why}</li>
        ))}
      </ul>
      <p className="quiet small">{t('deploy.undo')}</p>
      {resend && <p>{t('fix.resend.help', { n: resend.count })}</p>}
      <div className="row end">
        <Button variant={resend ? 'default' : 'filled'} onClick={onClose} data-autofocus>{t('action.close')}</Button>
        {resend && <ResendButton count={resend.count} disabled={waits || nodes.isPending} onClick={resend.start} />}
      </div>
    </>
  )
}
