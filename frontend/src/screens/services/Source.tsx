// The source of a service: all files of its package, of any version.
import { Button, Select } from '@mantine/core'
import { useState } from 'react'
import { useVersions } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster, Service } from '../../api/types'
import { errorText } from '../../shared/messages/words'
import { useSource } from '../../shared/packages/queries'
import { Viewer } from '../../shared/packages/Viewer'
import { href } from '../../shared/router/router'
import { Blank, Shown } from '../../shared/ui/states'
import { t, time } from '../../text'

interface Props {
  cluster: Cluster
  service: Service
  /** A line in one version, by default the active one. */
  place: { file?: string | undefined; line?: string | undefined; hash?: string | undefined }
  /** The error at that line. */
  error: string | undefined
}

export function Source({ cluster, service, place, error }: Props) {
  const [hash, setHash] = useState(place.hash ?? service.hash)
  const versions = useVersions(cluster.id, service.name)
  const source = useSource(cluster.id, [service.name], hash)
  const position = { file: place.file, line: hash === (place.hash ?? service.hash) ? place.line : undefined }
  if (!service.hash) return <Blank title={t('service.noVersions')}><p className="quiet">{t('service.noVersions.help')}</p></Blank>
  return (
    <>
      <div className="toolbar">
        <Select
          aria-label={t('service.hash')} w={420} value={hash ?? null} allowDeselect={false} onChange={(next) => setHash(next ?? service.hash)}
          data={(versions.data ?? [{ hash: service.hash, uploaded: '', by: '' }]).map((one) => ({
            value: one.hash, label: [one.hash.slice(0, 12), one.hash === service.hash ? t('service.current') : '', one.uploaded && time(one.uploaded), one.by].filter(Boolean).join(' · '),
          }))}
        />
        <span className="grow quiet small">{t('source.help', { name: service.package })}</span>
        {may(cluster, 'developer') && hash !== service.hash && <Button component="a" href={href(['c', cluster.id, 'package', service.package], { hash, ...position })}>{t('source.editThis')}</Button>}
      </div>
      {source.data?.withheld && <p className="quiet small">{t('source.withheld', { files: source.data.withheld.join(', ') })}</p>}
      {source.data?.generated && <p className="quiet small">{t('source.generated', { files: Object.keys(source.data.generated).join(', ') })}</p>}
      <Shown of={source}>{({ files, generated }) => <Viewer files={{ ...files, ...generated }} place={position} error={errorText(error)} />}</Shown>
    </>
  )
}
