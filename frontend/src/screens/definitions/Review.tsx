// The last look before a save: what changes, what the server says to it, and why it is done.
import { Button, TextInput } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { problemOf } from '../../api/http'
import { pointerOf } from '../../api/pointer'
import { useKinds } from '../../api/queries'
import type { Cluster, Definition, Plan } from '../../api/types'
import { useReadableChanges } from '../../shared/changes/certificates'
import { Consequences } from '../../shared/changes/Consequences'
import { DiffTable } from '../../shared/changes/Diff'
import { withShortPem } from '../../shared/changes/ShortValue'
import { Warnings } from '../../shared/changes/Warnings'
import type { Fault } from '../../shared/form/check'
import { FaultText } from '../../shared/form/FaultText'
import type { Field } from '../../shared/form/model'
import { secretPaths } from '../../shared/form/secrets'
import { fieldsIn, pointerTitle } from '../../shared/form/titles'
import { useConfirmations, warningsOf } from '../../shared/ui/confirmations'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { definitionLabel } from '../../shared/ui/kinds'
import { Failed } from '../../shared/ui/states'
import { diff, same } from '../../shared/values/diff'
import { t } from '../../text'
import { useOwnDiskWarnings } from './ownDisk'
import { dryRun, fieldWarnings, specFaults, type Wanted } from './save'
import { StopsOf } from './Stops'
import { setWords } from './words'

interface Props {
  cluster: Cluster
  fields: Field[]
  before: unknown
  wanted: Wanted
  title: string
  /** Why it is done, when nothing else is typed. */
  because?: string
  busy: boolean
  failure: unknown
  /** What is stored now; undefined of a new one. */
  stored?: Definition | undefined
  /** The user has entered it as a new certificate. */
  replaces?: boolean
  onSave: (reason: string) => void
  onFaults: (faults: Fault[]) => void
  /** Gets the plan's warnings, so that the form can show them at their fields. */
  onClose: (warnings: Fault[]) => void
}

export function Review(props: Props) {
  const { cluster, fields, before, wanted, title, because = '', busy, failure, stored, replaces, onSave, onFaults, onClose } = props
  const [reason, setReason] = useState('')
  const changes = diff(before, wanted.spec)
  const secrets = new Set(secretPaths(fields, wanted.spec).map(pointerOf))
  const plan = useQuery({ queryKey: ['plan', cluster.id, wanted], queryFn: () => dryRun(cluster, wanted), retry: false, gcTime: 0, staleTime: Infinity })
  const refused = plan.isError ? problemOf(plan.error) : undefined
  // The server's diff is what will be stored. It also has other users' changes if the draft is outdated.
  const fromDefaults = !stored && !same(before, {}) // the server would list every field
  const reviewed = plan.data && !fromDefaults && (stored?.version ?? 0) === wanted.version ? plan.data.changes.filter((one) => one.kind === wanted.kind).flatMap((one) => one.diff) : changes
  const readable = useReadableChanges(cluster.id, reviewed)
  const users = plan.data?.changes.filter((one) => one.kind !== wanted.kind) ?? []
  const disables = changes.some((change) => change.pointer === '/enabled' && change.after === false)
  const faults = refused ? specFaults(refused, true) : []
  const ownDisk = useOwnDiskWarnings(cluster.id, wanted)
  const warnings = plan.data ? [...warningsOf(plan.data), ...ownDisk] : []
  const atFields = fieldWarnings(plan.data, wanted)
  const confirmations = useConfirmations(plan.data?.consequences)
  const ready = plan.isSuccess && confirmations.complete
  const close = () => onClose(atFields)
  return (
    <Dialog onClose={close} title={title} size="xl">
      <form
        onSubmit={(event) => {
          event.preventDefault()
          if (ready && !busy) onSave(reason || because)
        }}
      >
        {replaces && <p>{t('certificate.replaces', { name: wanted.name })}</p>}
        <Consequences of={confirmations} />
        <DiffTable changes={readable} secrets={secrets} fields={fields} shorten={withShortPem} title={(pointer) => pointerTitle(fields, pointer)} />
        {users.length > 0 && <UserChanges cluster={cluster} users={users} />}
        <div style={{ marginTop: 'var(--sb-3)' }} role="status">
          {plan.isPending && <span className="quiet">{t('save.checking')}</span>}
          {plan.isSuccess && warnings.length + confirmations.consequences.length === 0 && <span style={{ color: 'var(--sb-up)' }}>{t('save.checked')}</span>}
        </div>
        <Warnings of={warnings} title={t('save.warnings', { n: warnings.length })} fieldOf={(text) => titleAt(fields, atFields.find((one) => one.message === text)?.pointer)} />
        {refused && faults.length === 0 && <Failed error={plan.error} retry={() => void plan.refetch()} />}
        {faults.length > 0 && (
          <div className="box bad" role="alert">
            <strong>{t('save.faults', { n: faults.length })}</strong>
            <ul>{faults.map((fault) => <li key={fault.pointer + fault.message}><FaultText fields={fields} of={fault} /></li>)}</ul>
            <Button variant="default" onClick={() => onFaults(faults)}>{t('save.mend')}</Button>
          </div>
        )}
        {stored && disables && <div className="box warn"><strong>{t('save.stops')}</strong><StopsOf cluster={cluster} definitions={[stored]} /></div>}
        {failure !== undefined && failure !== null && <Failed error={failure} />}
        <TextInput mt="sm" label={t('save.reason')} description={t('save.reason.help')} placeholder={because} value={reason} data-autofocus onChange={(event) => setReason(event.currentTarget.value)} />
        <div className="row end" style={{ marginTop: 'var(--sb-4)' }}>
          <span className="grow"><CopyCommand cluster={cluster} words={setWords(wanted.kind, wanted.name, wanted.spec, changes, secrets, reason || because)} /></span>
          <Button variant="default" onClick={close}>{t('save.back')}</Button>
          <Button type="submit" loading={busy} disabled={!ready || (changes.length === 0 && wanted.version > 0)}>{t('action.save')}</Button>
        </div>
      </form>
    </Dialog>
  )
}

/** The title of the innermost field on the way to a pointer. */
function titleAt(fields: readonly Field[], pointer = ''): string | undefined {
  const [, name, ...rest] = pointer.split('/')
  const field = fields.find((one) => one.name === name)
  return field && (titleAt(field.fields ?? [], ['', ...rest].join('/')) ?? field.title)
}

const maxUsers = 20

/** What a variable's new value changes in the definitions that use it. */
function UserChanges({ cluster, users }: { cluster: Cluster; users: Plan['changes'] }) {
  const kinds = useKinds(cluster.id).data
  const changes = users.slice(0, maxUsers).flatMap(({ kind, name, diff: fields }) => fields.map((one) => ({ ...one, pointer: `/${definitionLabel({ kind, name })}: ${pointerTitle(fieldsIn(kinds, kind), one.pointer)}` })))
  return (
    <>
      <p><strong>{t('variables.alsoChanges', { n: users.length })}</strong></p>
      <DiffTable changes={changes} title={(label) => label.slice(1)} />
      {users.length > maxUsers && <p className="quiet">{t('bulk.more', { n: users.length - maxUsers })}</p>}
    </>
  )
}
