// Uploads the WSDL of a SOAP connection into its form, and shows the operations.
import { Button, Select } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { base64Of } from '../../api/base64'
import type { OpenedFile } from '../../api/files'
import { getAt } from '../../api/pointer'
import type { WSDLDescription, WSDLOperation } from '../../api/types'
import { describeWSDL, hasWSDL, useWSDL } from '../../shared/connections/wsdl'
import { useForm } from '../../shared/form/context'
import { pickFiles } from '../../shared/ui/file'
import { most, Rest } from '../../shared/ui/Rest'
import { Failed, Shown } from '../../shared/ui/states'
import { t } from '../../text'

const maxMiB = 8

const usable = (address: string | undefined) => (/^https?:\/\/\S+$/i.test(address ?? '') ? address : undefined)

export default function WsdlPanel({ cluster }: { cluster: string }) {
  const { spec, change } = useForm()
  const described = useWSDL(cluster, spec)
  const url = getAt(spec, ['url'])
  // A URL that the user has entered is retained.
  const adopt = ({ address }: WSDLDescription) => {
    if (usable(address) && (url === undefined || url === described.data?.address)) change(['url'], address)
  }
  // The files of a failed upload wait for the imports that it lacks, which may be in another folder.
  const [waiting, setWaiting] = useState<OpenedFile[]>([])
  const upload = useMutation({
    mutationFn: async (files: OpenedFile[]) => {
      setWaiting(files)
      if (files.reduce((size, file) => size + file.size, 0) > maxMiB << 20) throw new Error(t('soap.tooLarge', { n: maxMiB }))
      const encoded = await Promise.all(files.map(async (file) => [file.name, base64Of(new Uint8Array(await (await file.content()).arrayBuffer()))] as const))
      return describeWSDL(cluster, { files: Object.fromEntries(encoded) })
    },
    onSuccess: (read) => {
      change(['soap', 'wsdl'], read.wsdl)
      change(['soap', 'imports'], read.imports)
      if (!read.ports?.includes(String(getAt(spec, ['soap', 'port'])))) change(['soap', 'port'], undefined)
      if (getAt(spec, ['soap', 'port']) === undefined || !read.ports?.includes(described.data?.port ?? '')) adopt(read)
    },
  })
  const pick = (earlier: OpenedFile[]) => pickFiles({ title: t('soap.upload'), multiple: true }, ({ files }) => upload.mutate([...earlier, ...files]))
  const remove = () => {
    upload.reset()
    for (const name of ['wsdl', 'imports', 'port']) change(['soap', name], undefined)
  }
  return (
    <fieldset className="group wsdl">
      <legend>WSDL</legend>
      <div className="row wrap">
        <Button variant="default" loading={upload.isPending} onClick={() => pick([])}>{t(hasWSDL(spec) ? 'soap.replace' : 'soap.upload')}</Button>
        {upload.isError && <Button variant="default" onClick={() => pick(waiting)}>{t('soap.addFiles')}</Button>}
        {hasWSDL(spec) ? <Button variant="subtle" onClick={remove}>{t('soap.remove')}</Button> : <span className="quiet small">{t('soap.upload.help')}</span>}
      </div>
      {upload.isError && <Failed error={upload.error} />}
      {hasWSDL(spec) && <Shown of={described}>{(read) => <Description read={read} uploaded={upload.data?.warnings?.slice(0, 1) ?? []} />}</Shown>}
    </fieldset>
  )
}

/** `uploaded` can have a warning that only the upload reports. */
function Description({ read, uploaded }: { read: WSDLDescription; uploaded: string[] }) {
  const { spec, change } = useForm()
  const { port, version, ports, operations } = read
  const address = usable(read.address)
  const warnings = [...new Set([...uploaded, ...read.warnings ?? []])]
  return (
    <>
      {ports && ports.length > 1 && <Select label={t('soap.port')} maw={420} allowDeselect={false} data={[...new Set(ports)]} value={port} onChange={(next) => change(['soap', 'port'], next ?? undefined)} />}
      <p className="small">
        SOAP {version}{address && <> · <code>{address}</code></>}
        {address && address !== getAt(spec, ['url']) && <> <button type="button" className="link" onClick={() => change(['url'], address)}>{t('soap.useAddress')}</button></>}
      </p>
      {warnings.length > 0 && <ul className="marks" data-severity="warning">{warnings.map((line) => <li key={line}>{line}</li>)}</ul>}
      <Operations all={operations ?? []} />
    </>
  )
}

const brief = (names: readonly string[]) => names.slice(0, 12).join(', ') + (names.length > 12 ? ', …' : '')

function Operations({ all }: { all: readonly WSDLOperation[] }) {
  return (
    <div className="wsdl-operations" role="region" tabIndex={0} aria-label={t('soap.operations', { n: all.length })}>
      <table className="diff">
        <thead><tr><th>{t('soap.operations', { n: all.length })}</th><th>{t('soap.request')}</th><th>{t('soap.response')}</th></tr></thead>
        <tbody>
          {all.slice(0, most).map(({ name, input, output, unsupported }) => (
            <tr key={name}>
              <td>{name}</td>
              {unsupported
                ? <td colSpan={2} className="warn-text">{t('soap.unavailable')}</td>
                : <><td>{brief(input ?? [])}</td><td>{output ? brief(output) : <span className="quiet">{t('soap.oneWay')}</span>}</td></>}
            </tr>
          ))}
        </tbody>
      </table>
      <Rest all={all.length} />
    </div>
  )
}
