// The files that channels are processing in batches.
import type { FileProgress } from '../../api/types'
import { Panel } from '../../shared/ui/Panel'
import { most, Rest } from '../../shared/ui/Rest'
import { number, t } from '../../text'

function Bar({ file }: { file: FileProgress }) {
  if (file.read === 0) return <span className="quiet">{t('overview.files.starting')}</span>
  const percent = Math.floor((100 * file.read) / file.size)
  return <span className="row"><progress className="grow" max={100} value={percent} aria-label={file.file} /> {t('chart.percent', { n: percent })}</span>
}

export function Files({ files }: { files: readonly FileProgress[] }) {
  if (files.length === 0) return null
  return (
    <Panel title={t('overview.files')}>
      <table className="plain">
        <thead>
          <tr>
            <th style={{ width: '25%' }}>{t('overview.files.file')}</th><th>{t('overview.files.channel')}</th><th>{t('column.node')}</th>
            <th style={{ width: '25%' }}>{t('overview.files.progress')}</th><th>{t('overview.files.records')}</th><th>{t('overview.files.rejected')}</th>
          </tr>
        </thead>
        <tbody>
          {files.slice(0, most).map((file) => (
            <tr key={`${file.node}/${file.channel}/${file.file}`}>
              <td>{file.file}</td><td>{file.channel}</td><td>{file.node}</td>
              <td><Bar file={file} /></td><td>{number(file.records)}</td><td>{number(file.rejected)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <Rest all={files.length} />
    </Panel>
  )
}
