// The source diff of each package that a list of changes switches to another version.
import { useState } from 'react'
import { problemOf } from '../../api/http'
import { t } from '../../text'
import { FilesDiff } from '../packages/FilesDiff'
import { useSource } from '../packages/queries'
import { Failed, Loading } from '../ui/states'
import { type VersionChange, versionChanges } from './versions'

interface Clusters {
  /** ID of the cluster that has the previous code. */
  cluster: string
  /** ID of the cluster that has the new code, if it is another one. */
  codeFrom?: string | undefined
}

/** Sources are loaded when their entry is opened, which is immediately for up to `open` packages. */
export function SourceChanges({ changes, open = 3, ...clusters }: Clusters & { changes: Parameters<typeof versionChanges>[0]; open?: number }) {
  const all = versionChanges(changes)
  return all.map((one) => <Entry key={`${one.before?.hash}-${one.after.hash}`} {...clusters} change={one} open={all.length <= open} />)
}

function Entry({ change, open: first, ...clusters }: Clusters & { change: VersionChange; open: boolean }) {
  const [open, setOpen] = useState(first)
  const [name = '', ...more] = change.after.services
  return (
    <details className="entry source-change" open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary><strong className="grow cut">{t('changes.source', { name: more.length > 0 ? t('history.andMore', { name, n: more.length }) : name })}</strong></summary>
      {open && <div><SourceDiff {...clusters} change={change} /></div>}
    </details>
  )
}

export function SourceDiff({ cluster, codeFrom = cluster, change }: Clusters & { change: VersionChange }) {
  const before = useSource(cluster, change.before?.services, change.before?.hash)
  const after = useSource(codeFrom, change.after.services, change.after.hash)
  const failed = [before, after].find((one) => one.isError)
  if (failed) return problemOf(failed.error).status === 404 ? <p className="quiet">{t('changes.source.missing')}</p> : <Failed error={failed.error} retry={() => void failed.refetch()} />
  if (!after.data || (change.before && !before.data)) return <Loading />
  // A new package lists its files collapsed, because every line would be an addition.
  return <FilesDiff before={before.data?.files ?? {}} after={after.data.files} open={change.before ? 5 : 0} />
}
