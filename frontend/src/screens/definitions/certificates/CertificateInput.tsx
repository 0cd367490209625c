// The certificate field of a form: its summary, the upload of files, and its text.
import { Button, PasswordInput } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { getAt } from '../../../api/pointer'
import { useSummaries } from '../../../shared/changes/certificates'
import { useForm } from '../../../shared/form/context'
import { Explained } from '../../../shared/ui/Cause'
import { Failed } from '../../../shared/ui/states'
import { useSettled } from '../../../shared/ui/useSettled'
import { t } from '../../../text'
import './certificates.css'
import { Expiry } from './summaries'
import { type Target, type Upload, useUpload } from './useUpload'

/** `children` is the field's ordinary input. */
export function CertificateInput({ children, ...target }: Target & { children: ReactNode }): ReactNode {
  const { spec, readOnly } = useForm()
  const upload = useUpload(target)
  const value = getAt(spec, ['certificate'])
  const text = useSettled(value, 200)
  const summary = useSummaries(target.cluster, [text]).data?.get(text)
  if (typeof value === 'object') return children // bound to a variable
  return (
    <div className="certificate-input">
      {summary && (
        <dl className="certificate-facts">
          <dt>{t('certificate.hosts')}</dt><dd>{summary.hosts.join(', ') || '–'}</dd>
          <dt>{t('certificate.until')}</dt><dd><Expiry of={summary} /></dd>
          <dt>{t('certificate.issuer')}</dt><dd>{summary.issuer}</dd>
        </dl>
      )}
      {!readOnly && <Files upload={upload} />}
      <details data-holds="/certificate"><summary className="small">{t(readOnly ? 'certificate.showText' : 'certificate.editText')}</summary>{children}</details>
    </div>
  )
}

function Files({ upload }: { upload: Upload }) {
  const { files, result, error } = upload
  const problem = result?.problem
  const needsPassword = ['certificate_password_needed', 'certificate_password_wrong'].includes(problem?.cause?.code ?? '')
  return (
    // data-unread stops the review while the files are not in the form.
    <div className="certificate-input" tabIndex={-1} data-unread={(files.length > 0 && !result?.certificate) || undefined}>
      <div className="row wrap">
        <Button variant="default" loading={upload.pending} onClick={upload.pick}>{t(files.length > 0 ? 'certificate.add' : 'certificate.upload')}</Button>
        <span className="quiet small">{t('certificate.formats')}</span>
      </div>
      {files.map((file) => (
        <div key={file.name} className="row">
          <span className="cut">{file.name}</span>
          <button type="button" className="link" aria-label={t('apply.remove', { name: file.name })} onClick={() => upload.remove(file.name)}>✕</button>
        </div>
      ))}
      {problem && <div className="box warn small" role="alert"><Explained cause={problem.cause} text={problem.text} /></div>}
      {needsPassword && <Password onEnter={upload.unlock} />}
      {result?.certificate && result.key === undefined && <div className="box small" role="status">{t('certificate.noKey')}</div>}
      {error && <Failed error={error} />}
    </div>
  )
}

function Password({ onEnter }: { onEnter: (password: string) => void }) {
  const [password, setPassword] = useState('')
  return (
    <form className="row" onSubmit={(event) => { event.preventDefault(); onEnter(password) }}>
      <PasswordInput className="grow" aria-label={t('certificate.password')} placeholder={t('certificate.password')} autoComplete="off" autoFocus value={password} onChange={(event) => setPassword(event.currentTarget.value)} />
      <Button type="submit" disabled={password === ''}>{t('certificate.open')}</Button>
    </form>
  )
}
