// Adapts the form of a certificate to its source: uploaded files or ACME.
import { SegmentedControl } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { browse } from '../../../api/files'
import { getAt } from '../../../api/pointer'
import { useNodes } from '../../../api/queries'
import { type FormContext, useForm } from '../../../shared/form/context'
import { hasFault, isCustomized, visibleFields } from '../../../shared/form/layout'
import type { Field } from '../../../shared/form/model'
import { notifyFailure } from '../../../shared/ui/notice'
import { t } from '../../../text'
import { isAutomatic } from './renewals'

interface Shown {
  fields: Field[]
  form: FormContext
}

const uploadFields = ['certificate', 'key']
const requiredToOrder = ['hosts', 'accept_terms']

/** ACME always uses TLS, so its mode is no choice. */
const withoutTLSMode = (acme: Field): Field[] =>
  (acme.fields ?? []).map((field) => (field.name === 'tls' ? { ...field, fields: (field.fields ?? []).filter((one) => one.name !== 'mode') } : field))

/** An uploaded certificate shows the ACME settings only if it has some, or an error in them. */
function hasSettings(form: FormContext, acme: Field): boolean {
  return hasFault(form, ['acme']) || visibleFields(form, { fields: [acme], at: [] }).some((one) => isCustomized(form.spec, one))
}

const withRequired = (fields: Field[]): Field[] => fields.map((field) => (requiredToOrder.includes(field.name) ? { ...field, required: true } : field))

/** `sourceChoice` precedes the fields. Other kinds pass through unchanged. */
export function useCertificateForm(cluster: string, kind: string, { fields, form }: Shown): Shown & { sourceChoice?: ReactNode } {
  const [chosen, setChosen] = useState(() => isAutomatic(form.spec))
  const [previous, setPrevious] = useState<unknown>()
  if (kind !== 'certificate') return { fields, form }
  const automatic = chosen || (isAutomatic(form.stored) && isAutomatic(form.spec))
  const choose = (source: string): void => {
    const current = getAt(form.spec, ['acme'])
    setChosen(source === 'automatic')
    setPrevious(current)
    form.change(['acme'], source === 'automatic' ? current ?? previous : undefined)
  }
  const sourceChoice = (
    <div className="field">
      <div className="label">{t('certificate.source')}</div>
      <SegmentedControl
        aria-label={t('certificate.source')} readOnly={form.readOnly} value={automatic ? 'automatic' : 'upload'} onChange={choose}
        data={(['upload', 'automatic'] as const).map((value) => ({ value, label: t(`certificate.source.${value}`) }))}
      />
    </div>
  )
  const hidesUpload = automatic && uploadFields.every((name) => getAt(form.spec, [name]) === undefined)
  const shown = fields.flatMap((field): Field[] => {
    if (field.name === 'acme' && automatic) return [{ ...field, advanced: false, fields: withRequired(withoutTLSMode(field)) }]
    if (field.name === 'acme') return hasSettings(form, field) ? [{ ...field, advanced: true, fields: withoutTLSMode(field) }] : []
    if (!uploadFields.includes(field.name) || !automatic) return [field]
    return hidesUpload ? [] : [{ ...field, advanced: true }]
  })
  // Without hosts, the server asks for the hidden upload.
  const lacksHosts = hidesUpload && form.faults.has('/key')
  const faults = lacksHosts ? new Map([...form.faults, ['/acme/hosts', [{ message: t('certificate.auto.needsHosts') }]]]) : form.faults
  const after = { ...form.after, '/acme/hosts': <Ports cluster={cluster} />, '/acme/accept_terms': <Terms /> }
  return { fields: shown, form: { ...form, faults, after }, sourceChoice }
}

const defaultTerms = 'https://letsencrypt.org/repository/'

/** Links to the terms of the default CA. Those of another CA are unknown until a node has contacted it. */
function Terms(): ReactNode {
  const directory = getAt(useForm().spec, ['acme', 'directory'])
  const isDefault = directory === undefined || (typeof directory === 'string' && /^https:\/\/[\w-]+\.api\.letsencrypt\.org\//.test(directory))
  if (!isDefault) return <div className="quiet small">{t('certificate.auto.terms.other')}</div>
  return <div className="small"><button type="button" className="link" onClick={() => void browse(defaultTerms).catch(notifyFailure)}>{t('certificate.auto.terms.read')}</button></div>
}

/** Says which public port must reach the traffic port. */
function Ports({ cluster }: { cluster: string }): ReactNode {
  const challenge = getAt(useForm().spec, ['acme', 'challenge'])
  const nodes = useNodes(cluster).data ?? []
  const ports = [...new Set(nodes.filter((node) => node.traffic).map((node) => new URL(node.traffic).port))].filter(Boolean)
  const key = challenge === 'http-01' ? 'http' : challenge === 'tls-alpn-01' ? 'tls' : 'auto'
  return <div className="box small">{t(`certificate.auto.ports.${key}`, { port: ports.length > 0 ? ` (${ports.join(', ')})` : '' })} {t('certificate.auto.use')}</div>
}
