// The files of a backup schedule at its destination.
import { Button } from '@mantine/core'
import { useState } from 'react'
import { useConnections } from '../../api/queries'
import type { BackupSchedule, Cluster } from '../../api/types'
import { notify } from '../../shared/ui/notice'
import { Failed, Shown } from '../../shared/ui/states'
import { At } from '../../shared/ui/time'
import { bytes, t } from '../../text'
import { useDownload, useFiles } from './queries'

const shownAtFirst = 5

export function StoredFiles({ cluster, schedule }: { cluster: Cluster; schedule: BackupSchedule }) {
  const files = useFiles(cluster.id, schedule)
  const download = useDownload(cluster.id, schedule.name)
  const [all, setAll] = useState(false)
  const { last } = schedule
  const isFolder = useConnections(cluster.id).data?.find((one) => one.name === schedule.connection)?.type === 'folder'
  const unlisted = !files.isPlaceholderData && files.data?.every((file) => file.name !== last?.file) ? last : undefined
  const save = (name: string) => download.mutate(name, { onSuccess: (where) => { if (where !== undefined) notify(t('backup.written', { where })) } })
  return (
    <div style={{ marginTop: 'var(--sb-3)' }}>
      {download.isError && <Failed error={download.error} />}
      {unlisted && <p>{t(isFolder ? 'schedules.elsewhere' : 'schedules.unlisted', { file: unlisted.file, node: unlisted.node })}</p>}
      <Shown of={files}>
        {(list) => list.length === 0
          ? !last && <p className="quiet">{t('schedules.noFiles')}</p>
          : (
            <>
              <table className="plain">
                <thead>
                  <tr><th>{t('backup.madeAt')}</th><th>{t('schedules.file')}</th><th className="right">{t('backup.size')}</th><th><span className="sr">{t('schedules.download')}</span></th></tr>
                </thead>
                <tbody>
                  {(all ? list : list.slice(0, shownAtFirst)).map((file) => (
                    <tr key={file.name}>
                      <td><At at={file.made_at} /></td>
                      <td><code>{file.name}</code> {file.unverified && <span className="tag">{t('schedules.unverified')}</span>}</td>
                      <td className="right">{bytes(file.bytes)}</td>
                      <td className="right">
                        <Button variant="default" size="compact-sm" loading={download.isPending && download.variables === file.name} onClick={() => save(file.name)}>{t('schedules.download')}</Button>
                      </td>
                    </tr>
                  ))}
                </tbody>
              </table>
              {!all && list.length > shownAtFirst && <Button variant="subtle" onClick={() => setAll(true)}>{t('schedules.showAll', { n: list.length })}</Button>}
            </>
          )}
      </Shown>
    </div>
  )
}
