// One definition as form or as text: one draft, faults at their places, review, conflict.
import { Button, TextInput } from '@mantine/core'
import { Search } from 'lucide-react'
import { type Dispatch, lazy, type ReactNode, type SetStateAction, Suspense, useState } from 'react'
import { setAt } from '../../api/pointer'
import { may, writerOf } from '../../api/role'
import { Warnings } from '../../shared/changes/Warnings'
import { withTcpPreset } from '../../shared/connections/tcpPreset'
import { type Fault, place, shownPointers } from '../../shared/form/check'
import { type FormContext, FormParts } from '../../shared/form/context'
import { FaultText } from '../../shared/form/FaultText'
import { Fields } from '../../shared/form/Fields'
import { isType } from '../../shared/form/order'
import { nameFault } from '../../shared/form/useFaults'
import { useActions } from '../../shared/router/actions'
import { go, href } from '../../shared/router/router'
import { faultSentence } from '../../shared/ui/faults'
import { kindTitle } from '../../shared/ui/kinds'
import { Loading } from '../../shared/ui/states'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'
import { aids, hasDefaults } from './aids'
import { CertificateInput } from './certificates/CertificateInput'
import { useCertificateForm } from './certificates/useCertificateForm'
import { useReplacement } from './certificates/useReplacement'
import { Conflict } from './Conflict'
import { TestResult, useConnectionTest } from './ConnectionTest'
import './definitions.css'
import { useDeviceForm } from './devices/useDeviceForm'
import { lacksSystem } from './initial'
import { MailboxOffer, type MailboxProps, Providers } from './mailbox/Providers'
import { withMcpForm } from './mcp/form'
import { useNames } from '../../shared/form/names'
import { Review } from './Review'
import { serviceInputs } from './serviceForm'
import { useSoapForm } from './soapForm'
import { useSystemChoice } from './SystemChoice'
import { type Edit, type Subject, useEdit } from './useEdit'
import { useSaving } from './useSaving'
import { ChangedBy } from './Writer'

const Yaml = lazy(() => import('./Yaml'))
const WsdlPanel = lazy(() => import('./WsdlPanel'))

interface Props extends Subject {
  view?: 'form' | 'yaml'
}

export function Editor({ view = 'form', ...subject }: Props) {
  const { cluster, kind, fields, stored, defaults } = subject
  const isNew = !stored && !defaults
  const editing = useEdit(subject)
  const { edit, setEdit, spec, dirty, behind } = editing
  const { replaced, saved } = useReplacement(subject, editing)
  const { box, note, faults, warnings, step, setStep, showFaults, leaveReview, write, review, discard, theirs, merge } = useSaving(subject, saved)
  const test = useConnectionTest({ cluster, fields, name: edit.name.trim(), spec, onFaults: showFaults })
  const writes = may(cluster, writerOf(kind.name))
  const close = () => setStep(undefined)
  const openMailbox: MailboxProps['onSaved'] = ([first]) => {
    discard()
    if (first) go(href(['c', cluster.id, 'd', kind.name, first.name]))
  }
  useActions(writes && dirty ? [{ title: t('save.review'), run: review }, { title: t('action.discard'), run: discard }] : [])
  const [typing, setTyping] = useState<Fault[]>([]) // what is wrong while one types
  const all = [...typing, ...faults.filter((fault) => fault.pointer !== nameFault && !typing.some((one) => one.pointer === fault.pointer))]
  const pointers = new Set(shownPointers(fields, spec))
  const placed = place(all, pointers)
  const warned = place(warnings, pointers)
  return (
    <div ref={box} data-saves onKeyDown={(event) => {
      if (!writes || !dirty || event.defaultPrevented || !(event.ctrlKey || event.metaKey) || event.key !== 's') return
      event.preventDefault()
      review()
    }}>
      {edit.restored && <div className="box warn small row"><span className="grow">{t('draft.restored')} <Ago at={edit.restored} />. {t('draft.noSecrets')}</span><Button variant="default" onClick={discard}>{t('action.discard')}</Button></div>}
      {stored && behind && dirty && <div className="box warn row" role="status"><span className="grow">{t('conflict.meanwhile')} <ChangedBy cluster={cluster} definition={stored} />.</span><Button variant="default" onClick={() => setStep('conflict')}>{t('conflict.look')}</Button></div>}
      {placed.rest.length > 0 && <div className="box bad" role="alert">{placed.rest.map((fault) => <div key={fault.pointer + fault.message}><FaultText fields={fields} of={fault} /></div>)}</div>}
      <Warnings of={warned.rest.map((one) => one.message)} />
      {edit.broken && view === 'form' && <div className="box warn small" role="status">{t('yaml.broken')}</div>}
      <Draft {...subject} onMailbox={openMailbox} asksSystem={isNew && !edit.restored && lacksSystem(kind.name, edit.spec)} view={view} edit={edit} setEdit={setEdit} onName={(name) => setEdit((now) => ({ ...now, name }))} spec={spec} faults={faults} at={placed.at} warnings={warnings} warningsAt={warned.at} writes={writes} onFaults={setTyping} onSave={() => { if (writes && dirty) review() }}>
        {writes && (
          <div className="foot wrap">
            {note}
            {kind.pings && <TestResult test={test} onSpec={(changed) => setEdit((now) => ({ ...now, spec: changed }))} />}
            <Button disabled={!dirty || edit.broken === true} onClick={review}>{t('save.review')}</Button>
            {kind.pings && <Button variant="default" loading={test.isPending} disabled={edit.broken === true} onClick={test.run}>{t('objects.test')}</Button>}
            {(dirty || isNew) && <Button variant="default" onClick={discard}>{isNew ? t('action.cancel') : t('action.discard')}</Button>}
            {dirty && !isNew && <span className="quiet small foot-note">{t('save.unsaved')}</span>}
          </div>
        )}
      </Draft>
      {step === 'review' && (
        <Review
          cluster={cluster} fields={fields} before={isNew && !replaced ? {} : saved.edit.base} title={t('save.title', { name: hasDefaults(kind.name) ? kindTitle(kind) : edit.name })} busy={write.isPending} failure={write.error} stored={stored ?? replaced} replaces={replaced !== undefined}
          wanted={{ kind: kind.name, name: edit.name.trim(), spec: saved.spec, version: saved.edit.version, reason: '' }} onSave={(reason) => write.mutate(reason)} onFaults={showFaults} onClose={leaveReview}
        />
      )}
      {step === 'conflict' && theirs && <Conflict cluster={cluster} fields={fields} base={edit.base} mine={spec} theirs={theirs} onClose={close} onMerged={(merged) => merge(theirs, merged)} />}
    </div>
  )
}

interface DraftProps extends Subject {
  view: 'form' | 'yaml'
  edit: Edit
  setEdit: Dispatch<SetStateAction<Edit>>
  onName: (name: string) => void
  idPrefix?: string
  /** The form starts with the choice of the system. Only the first value counts. */
  asksSystem: boolean
  /** The edit's spec as it would be sent. */
  spec: unknown
  faults: readonly Fault[]
  /** Those of the fields that are shown. */
  at: FormContext['faults']
  warnings: readonly Fault[]
  warningsAt: FormContext['faults']
  writes: boolean
  onFaults: (faults: Fault[]) => void
  onSave: () => void
  /** Called if the user has connected a provider's mailbox instead of filling in the form. */
  onMailbox: MailboxProps['onSaved']
  children: ReactNode
}

function NameField({ id, name, autoFocus, faults, onName }: { id: string; name: string; autoFocus: boolean } & Pick<DraftProps, 'faults' | 'onName'>): ReactNode {
  const fault = faults.find((one) => one.pointer === nameFault)
  return (
    <div className="field definition-name">
      <div className="label"><span><label htmlFor={id}>{t('column.name')}</label><span aria-hidden style={{ color: 'var(--sb-down)' }}> *</span></span></div>
      <TextInput id={id} value={name} autoFocus={autoFocus} error={fault && faultSentence(fault)} onChange={(event) => onName(event.currentTarget.value)} />
    </div>
  )
}

/** The fields or the text of an edit. */
export function Draft({ cluster, kind, fields, stored, defaults, view, edit, setEdit, onName, idPrefix, asksSystem, spec, faults, at, warnings, warningsAt, writes, onFaults, onSave, onMailbox, children }: DraftProps) {
  const names = useNames(cluster)
  const { Beside, below, offers, editors } = (view === 'form' && aids[kind.name]) || {}
  const [search, setSearch] = useState('')
  const searchable = view === 'form' && fields.some((field) => field.advanced)
  const parts: FormContext = {
    search: searchable ? search.trim().toLowerCase() : '', spec, stored: edit.base, faults: at, warnings: warningsAt, readOnly: !writes, names, offers, editors, idPrefix,
    variables: { cluster: cluster.id, owner: edit.name.trim() },
    creates: { cluster, owner: edit.name.trim() },
    // A link would leave the dialog, which has no stored draft.
    ...(idPrefix === undefined && { link: (other: string, name: string) => href(['c', cluster.id, 'd', other, name]) }),
    change: (path, value) => setEdit(({ broken: _, ...now }) => {
      const changed = setAt(now.spec, path, value) ?? {}
      return { ...now, spec: stored ? changed : withTcpPreset(now.spec, changed) }
    }),
  }
  const { soap, ...generic } = useSoapForm(kind.name, fields, parts)
  const { sourceChoice, ...adapted } = useCertificateForm(cluster.id, kind.name, generic)
  const shown = useDeviceForm(cluster, kind, !stored, withMcpForm(cluster, kind, adapted))
  const system = useSystemChoice(asksSystem, view, shown, <Providers cluster={cluster} onSaved={onMailbox} />)
  if (system.question) return system.question
  const nameId = `${idPrefix ?? ''}name`
  // The type comes first, because it decides what else the form asks for.
  const type = view === 'form' && !parts.search ? fields.find(isType) : undefined
  const name = !stored && !defaults && <NameField id={nameId} name={edit.name} autoFocus={system.chosen || !fields.some(isType)} faults={faults} onName={onName} />
  const wsdl = soap && writes && <Suspense fallback={null}><WsdlPanel cluster={cluster.id} /></Suspense>
  const aid = Beside && <Suspense fallback={null}><Beside cluster={cluster} name={stored?.name} onFaults={onFaults} /></Suspense>
  const listed = editors ? shown.fields.map((field) => (`/${field.name}` in editors ? { ...field, advanced: false } : field)) : shown.fields
  const after = { ...shown.form.after, ...(below && { [below]: aid }), ...(type && { [`/${type.name}`]: <>{kind.name === 'outgoing' && !stored && <MailboxOffer cluster={cluster} spec={spec} onSaved={onMailbox} />}{name}{shown.form.after?.[`/${type.name}`]}{wsdl}</> }) }
  const certificate = (input: ReactNode) => <CertificateInput key={edit.version} cluster={cluster.id} name={edit.name.trim()} onName={onName}>{input}</CertificateInput>
  return (
    <FormParts value={{ ...shown.form, after, ...(kind.name === 'service' && { inputs: serviceInputs }), ...(kind.name === 'certificate' && { inputs: { '/certificate': certificate } }) }}>
      <div className={view === 'form' ? 'form definition-form' + (aid && !below ? ' aided' : '') : 'form wide'}>
        {(name || searchable) && (
          <div className="definition-top" data-floats={type !== undefined || undefined}>
            {!type && name}
            {searchable && <TextInput className="push" type="search" w={200} aria-label={t('form.search')} placeholder={t('form.search')} leftSection={<Search size={14} aria-hidden />} value={search} onChange={(event) => setSearch(event.currentTarget.value)} />}
          </div>
        )}
        {!below && aid}
        {view === 'form' && sourceChoice}
        {view === 'form'
          ? <Fields fields={listed} at={[]} />
          : (
            <div>
              <Suspense fallback={<Loading />}>
                <Yaml
                  kind={kind.name} name={edit.name} stored={stored !== undefined} spec={spec} fields={fields} readOnly={!writes} faults={faults.filter((fault) => fault.pointer !== nameFault)} warnings={warnings} names={names} text={edit.text}
                  onChange={(text, read) => setEdit(({ broken: _, ...now }) => ({ ...now, text, ...(read.spec ? { spec: read.spec } : { broken: true }), ...(!stored && read.name !== undefined && { name: read.name }) }))}
                  onSave={onSave}
                />
              </Suspense>
            </div>
          )}
        {children}
      </div>
    </FormParts>
  )
}
