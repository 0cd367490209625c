// Describes an HTTP target by an operation of an OpenAPI document.
import { Button, Select } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import type { Opened } from '../../../api/files'
import type { ClientOperation } from '../../../api/types'
import { generateClient, readDocument } from '../../../shared/packages/apiDocument'
import { pickFiles } from '../../../shared/ui/file'
import { Failed, Loading } from '../../../shared/ui/states'
import { t } from '../../../text'
import { privateNetwork } from '../../../shared/connections/network'
import { type ApiDocument, emptyTargets } from './draft'
import type { Target } from './model'
import { isMappable, targetOf } from './openapi'
import type { MapperForm } from './useMapper'

const labelOf = ({ method, path, summary }: ClientOperation) => `${method} ${path}${summary ? ` – ${summary.slice(0, 80)}` : ''}`

export function OperationFields({ mapper: { cluster, draft, update }, target }: { mapper: MapperForm; target: Extract<Target, { kind: 'http' }> }) {
  const { document, choices } = draft
  const describe = async (from: ApiDocument, operation: ClientOperation) => {
    const { fields, more_fields: more, warnings } = await generateClient(cluster.id, { name: 'api', document: from.text, operation: operation.function })
    update({ target: targetOf(operation, fields ?? []), document: { ...from, warnings: [...(more ? [t('mapper.openapi.moreFields')] : []), ...warnings] } })
  }
  const upload = async (opened: Opened) => {
    const file = await readDocument(opened)
    const { url = '', operations: all, authentication, warnings } = await generateClient(cluster.id, { name: 'api', document: file.text })
    const operations = all.filter(isMappable)
    if (operations.length === 0) throw new Error(t('mapper.openapi.noOperations'))
    const loaded = { ...file, url, operations, authentication, warnings }
    // A URL that the user has typed is retained. Only the user, not the document, may allow a private network.
    const proposed = { ...choices, url, ...(privateNetwork(url) !== '' && { allow: choices.allow ?? '' }) }
    update({ document: loaded, ...(choices.url === (document?.url ?? '') && { choices: proposed }), ...(target.operation && { target: emptyTargets.http }) })
    const known = operations.length === 1 ? operations[0] : operations.find((one) => one.method === target.method && one.path === target.path)
    if (known) await describe(loaded, known)
  }
  const request = useMutation({ mutationFn: (run: () => Promise<void>) => run() })
  const choose = (id: string | null) => {
    const operation = document?.operations.find((one) => one.function === id)
    if (document && operation) request.mutate(() => describe(document, operation))
  }
  const remove = () => {
    request.reset()
    update({ document: undefined, target: emptyTargets.http })
  }
  return (
    <>
      <div className="row wrap">
        <Button variant="default" disabled={request.isPending} onClick={() => pickFiles({ title: t('openapi.title') }, (opened) => request.mutate(() => upload(opened)))}>{t('mapper.openapi.upload')}</Button>
        {(document ?? target.operation) && <Button variant="subtle" disabled={request.isPending} onClick={remove}>{t('mapper.openapi.remove')}</Button>}
      </div>
      {document && (
        <Select
          label={t('mapper.operation')} description={t('mapper.openapi.help', { name: document.name })} searchable limit={100} allowDeselect={false} disabled={request.isPending}
          data={document.operations.map((one) => ({ value: one.function, label: labelOf(one) }))} value={target.operation?.id ?? null} onChange={choose}
        />
      )}
      {!document && target.operation && <p className="mapper-wrap">{t('mapper.operation')}: <code>{target.method} {target.path}</code></p>}
      {request.isPending && <Loading />}
      {request.isError && <Failed error={request.error} />}
      {document && document.warnings.length > 0 && (
        <details className="small mapper-wrap">
          <summary className="warn-text">{t('check.warnings', { n: document.warnings.length })}</summary>
          <ul className="marks">{document.warnings.map((line) => <li key={line}>{line}</li>)}</ul>
        </details>
      )}
    </>
  )
}
