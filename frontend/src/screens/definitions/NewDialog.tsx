// Creates a definition for a field of another form. A connection is tested before it is saved.
import { Button } from '@mantine/core'
import { type QueryClient, useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useMemo, useRef, useState } from 'react'
import { problemOf } from '../../api/http'
import { getAt } from '../../api/pointer'
import { useKinds } from '../../api/queries'
import type { Kind, MailboxConnection, Written } from '../../api/types'
import { GateFindings } from '../../shared/changes/Consequences'
import { check, type Fault, place, shownPointers } from '../../shared/form/check'
import type { CreationProps } from '../../shared/form/creation'
import { FaultText } from '../../shared/form/FaultText'
import { type Field, fieldsOfKind, prune } from '../../shared/form/model'
import { useNames } from '../../shared/form/names'
import { nameFault, useFaults } from '../../shared/form/useFaults'
import { useSaveWarnings } from '../../shared/form/useWarnings'
import { Dialog } from '../../shared/ui/Dialog'
import { newKindText } from '../../shared/ui/kinds'
import { notify } from '../../shared/ui/notice'
import { Failed, Shown } from '../../shared/ui/states'
import { useUnsaved } from '../../shared/ui/unsaved'
import { same } from '../../shared/values/diff'
import { t } from '../../text'
import { TestResult, useConnectionTest } from './ConnectionTest'
import { Draft } from './Editor'
import { initialSpec, initialSpecOfType, proposedName } from './initial'
import { errorMarks, reveal } from './reveal'
import { save, specFaults } from './save'
import { useBlockers } from './useBlockers'
import type { Edit } from './useEdit'

export default function NewDialog(props: CreationProps): ReactNode {
  const kinds = useKinds(props.cluster.id)
  const kind = kinds.data?.find((one) => one.name === props.kind)
  // Escape also closes lists and inner dialogs, and must not discard what was typed.
  const [touched, setTouched] = useState(false)
  return (
    <Dialog title={newKindText(kind ?? props.kind)} size={720} closeOnClickOutside={false} closeOnEscape={!touched} onClose={props.onClose}>
      <div onInput={() => setTouched(true)} onClick={() => setTouched(true)}>
        {kind ? <Form {...props} kind={kind} /> : <Shown of={kinds}>{() => null}</Shown>}
      </div>
    </Dialog>
  )
}

type Props = Omit<CreationProps, 'kind'> & { kind: Kind }

const withTypes = (fields: Field[], types: Props['types']): Field[] =>
  fields.map((field) => (field.name === 'type' && types ? { ...field, options: field.options?.filter((one) => types.includes(one)) ?? [] } : field))

/** Whether an error is shown at the fields. */
const namesFields = (error: Error): boolean => !!problemOf(error).errors?.length

function start({ kind, types, preset }: Props): Edit {
  const type = types?.[0]
  const spec = type === undefined ? initialSpec(kind) : initialSpecOfType(kind, type)
  return { name: '', spec: { ...spec as object, ...preset }, base: type === undefined ? {} : { type }, version: 0 }
}

function Form(props: Props): ReactNode {
  const { cluster, kind, types, owner, onClose } = props
  const queries = useQueryClient()
  const box = useRef<HTMLFieldSetElement>(null)
  const fields = withTypes(useMemo(() => fieldsOfKind(kind), [kind]), types)
  const [edit, setEdit] = useState(() => start(props))
  const [ownName, setOwnName] = useState<string>()
  useUnsaved(ownName !== undefined || !same(edit.spec, start(props).spec)) // the dialog has no draft
  const [typing, setTyping] = useState<Fault[]>([])
  const spec = prune(fields, edit.spec)
  const taken = useNames(cluster)(kind.name) ?? []
  const typedName = ownName ?? proposedName(owner, (getAt(spec, ['type']) as string | undefined) ?? kind.name, taken)
  const wanted = { kind: kind.name, name: typedName.trim(), spec }
  const [faults, setFaults] = useFaults(fields, wanted)
  const showFaults = (found: Fault[]) => {
    setFaults(found)
    setTimeout(() => reveal(box.current, errorMarks))
  }
  const test = useConnectionTest({ cluster, fields, name: wanted.name, spec, onFaults: showFaults })
  const gate = useSaveWarnings(cluster.id, [wanted], 'confirm')
  const write = useMutation({
    gcTime: 0, // the spec can hold secrets
    mutationFn: () => save(cluster, { ...wanted, version: 0, reason: '' }),
    onError: (error) => showFaults(specFaults(problemOf(error), false)),
    onSuccess: async (written) => {
      setOwnName(written.name) // the proposal would otherwise skip the name that is now taken
      await finish(queries, props, written)
    },
  })
  const { note, blocks } = useBlockers(fields, wanted)
  const submit = (tested: boolean) => {
    const found = [...nameFaults(wanted.name, taken), ...check(fields, spec, t)]
    showFaults(found)
    if (blocks(box.current, found)) return
    const store = () => gate.confirm(() => write.mutate())
    return tested ? test.runThen(store) : store()
  }
  const busy = test.isPending || gate.checking || write.isPending
  const placed = place([...typing, ...faults].filter((fault) => fault.pointer !== nameFault), new Set(shownPointers(fields, spec)))
  const testFailed = test.result?.ok === false || (test.error !== null && !namesFields(test.error))
  return (
    // Ctrl-S must not reach the form behind the dialog.
    <fieldset ref={box} className="definition-dialog" disabled={busy} onKeyDown={(event) => { if ((event.ctrlKey || event.metaKey) && event.key === 's') event.preventDefault() }}>
      {placed.rest.length > 0 && <div className="box bad" role="alert">{placed.rest.map((fault) => <div key={fault.pointer + fault.message}><FaultText fields={fields} of={fault} /></div>)}</div>}
      <Draft
        cluster={cluster} kind={kind} fields={fields} view="form" idPrefix={`new-${kind.name}-`} edit={{ ...edit, name: typedName }} setEdit={setEdit} onName={setOwnName} spec={spec} onMailbox={(saved) => selectMailbox(props, saved)}
        asksSystem={kind.name === 'outgoing' && types?.length !== 1} faults={faults} at={placed.at} warnings={[]} warningsAt={new Map()} writes onFaults={setTyping} onSave={() => submit(kind.pings === true)}
      >
        <div className="foot wrap">
          {note}
          {kind.pings && <TestResult test={test} onSpec={(changed) => setEdit((now) => ({ ...now, spec: changed }))} />}
          {gate.warnings.length + gate.confirmations.consequences.length > 0 && <div className="definition-test"><GateFindings of={gate} /></div>}
          {write.error && !namesFields(write.error) && <div className="definition-test"><Failed error={write.error} /></div>}
          <Button loading={busy} onClick={() => submit(kind.pings === true)}>{t(kind.pings ? 'form.testAndSave' : 'action.save')}</Button>
          {testFailed && <Button variant="default" onClick={() => submit(false)}>{t('form.saveAnyway')}</Button>}
          <Button variant="default" onClick={onClose}>{t('action.cancel')}</Button>
        </div>
      </Draft>
    </fieldset>
  )
}

/** Selects the new definition once the lists have it. */
async function finish(queries: QueryClient, { cluster, kind, onCreated, onClose }: Props, written: Written): Promise<void> {
  await Promise.all(['names', 'definitions'].map((list) => queries.invalidateQueries({ queryKey: ['c', cluster.id, list, kind.name] })))
  const problem = written.problems?.find((one) => one.name === written.name)
  notify(problem ? t('save.notInForce', { why: problem.reason }) : t('definition.made', { name: written.name }), problem !== undefined)
  onCreated(written.name)
  onClose()
}

/** Selects the connection of a new mailbox that suits the referring field. */
function selectMailbox({ types, onCreated, onClose }: Props, connections: readonly MailboxConnection[]): void {
  const suitable = connections.find((one) => types?.includes(one.type) ?? true)
  if (suitable) onCreated(suitable.name)
  onClose()
}

function nameFaults(name: string, taken: readonly string[]): Fault[] {
  if (name === '') return [{ pointer: nameFault, message: t('check.required') }]
  return taken.includes(name) ? [{ pointer: nameFault, message: t('form.taken') }] : []
}
