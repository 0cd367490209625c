// The source diff of a package, as the target computed it.
import { type ReactNode, useState } from 'react'
import type { FileChange, MergeItem } from '../../../api/types'
import { listed } from '../../../shared/changes/RollBack'
import { dependencyFile } from '../../../shared/packages/files'
import { t } from '../../../text'
import type { Planned } from './plans'

export function CodeDiff({ entry: { plan }, item, open }: { entry: Planned; item: MergeItem; open: boolean }): ReactNode {
  const files = plan.packages?.find((one) => one.package === item.name)?.files
  const services = plan.changes.filter((one) => one.kind === 'service')
  const deleted = services.filter((one) => one.op === 'delete' && one.diff?.some(({ pointer, before }) => pointer === '/package' && before === item.name))
  return (
    <>
      {deleted.length > 0 && <p>{t('review.deletesServices', { n: deleted.length, names: listed(deleted.map((one) => one.name)) })}</p>}
      {files?.map((file) => <FileDiff key={file.path} file={file} open={open && files.length <= 5 && file.path !== dependencyFile} />)}
    </>
  )
}

function FileDiff({ file, open: first }: { file: FileChange; open: boolean }): ReactNode {
  const [open, setOpen] = useState(first)
  return (
    <details className="entry change source-change" data-op={file.op} open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary><span className="op">{t(`op.${file.op}`)}</span><code className="grow cut">{file.path}</code></summary>
      {open && (file.diff ? (
        <pre className="yaml lines" tabIndex={0} aria-label={t('source.diffOf', { path: file.path })}>
          {file.diff.trimEnd().split('\n').map((line, i) => (line.startsWith('@@')
            ? <span key={i} className="quiet">{line}{'\n'}</span>
            : <span key={i} data-sign={line[0]}><span className="sign">{line[0]}</span>{line.slice(1)}{'\n'}</span>))}
        </pre>
      ) : <div className="quiet">{file.note}</div>)}
    </details>
  )
}
