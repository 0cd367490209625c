// Establishes trust between an OPC UA server and a connection, in both directions.
import { Button } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import * as api from '../../../api/operations'
import { getAt, setAt } from '../../../api/pointer'
import { useDefinition } from '../../../api/queries'
import { may } from '../../../api/role'
import type { BrowseResult, Cluster, Definition } from '../../../api/types'
import { useForm } from '../../../shared/form/context'
import { saveText } from '../../../shared/ui/file'
import { Failed } from '../../../shared/ui/states'
import { isBinding } from '../../../shared/values/binding'
import { t, time } from '../../../text'
import { textAt } from './points'

interface TrustProps {
  cluster: Cluster
  connection: string
  certificate: NonNullable<BrowseResult['untrusted']>
  onTrusted: () => void
}

export function TrustServer({ cluster, connection, certificate: { subject, sha256, sha1, until, changed }, onTrusted }: TrustProps) {
  const stored = useDefinition(cluster.id, 'outgoing', connection).data
  const current = getAt(stored?.spec, ['opcua', 'fingerprint'])
  const trust = useMutation({
    mutationFn: ({ spec, version }: Definition) => api.putDefinition(cluster.id, { kind: 'outgoing', name: connection, 'If-Match': `"${version}"`, body: { spec: setAt(spec, ['opcua', 'fingerprint'], sha256), reason: 'trust the server certificate' } }),
    onSuccess: onTrusted,
  })
  return (
    <div className={changed ? 'box bad device-stack' : 'box warn device-stack'}>
      <p role="alert">{t(changed ? 'devices.trust.changed' : 'devices.trust.help')}</p>
      <dl className="facts">
        <dt>{t('devices.trust.subject')}</dt><dd>{subject}</dd>
        <dt>SHA-256</dt><dd><code>{sha256}</code></dd>
        <dt>SHA-1</dt><dd><code>{sha1}</code></dd>
        <dt>{t('devices.trust.until')}</dt><dd>{time(until)}</dd>
      </dl>
      {trust.isError && <Failed error={trust.error} />}
      {isBinding(current)
        ? <p>{t('devices.trust.variable', { name: current.var })}</p>
        : stored && may(cluster, 'developer') && <div><Button loading={trust.isPending} onClick={() => trust.mutate(stored)}>{t('devices.trust')}</Button></div>}
    </div>
  )
}

/** The node encrypts the new key for the connection's name, so the page never has it in plaintext. */
export function ClientCertificate({ cluster }: { cluster: Cluster }) {
  const { spec, readOnly, change, variables } = useForm()
  const name = variables?.owner ?? ''
  const certificate = textAt(spec, 'opcua', 'certificate')
  const generate = useMutation({
    mutationFn: (owner: string) => api.generateClientCertificate(cluster.id, { name: owner }),
    onSuccess: (pair) => {
      change(['opcua', 'certificate'], pair.certificate)
      change(['opcua', 'key'], pair.key)
    },
  })
  return (
    <>
      <div className="row wrap">
        {!readOnly && <Button variant="default" disabled={name === ''} loading={generate.isPending} onClick={() => generate.mutate(name)}>{t('devices.certificate.generate')}</Button>}
        {certificate && <Button variant="default" onClick={() => saveText(`${name}.pem`, certificate, 'application/x-pem-file')}>{t('devices.certificate.save')}</Button>}
        {name === '' && <span className="quiet small">{t('devices.certificate.needs')}</span>}
      </div>
      {generate.isSuccess && generate.variables !== name && <p className="warn-text small" role="status">{t('devices.certificate.renamed')}</p>}
      {generate.isError && <Failed error={generate.error} />}
    </>
  )
}
