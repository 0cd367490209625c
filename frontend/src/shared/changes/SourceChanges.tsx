// The source diff of each package that a list of changes switches to another version.
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { t } from '../../text'
import { FilesDiff } from '../packages/FilesDiff'
import { useSource } from '../packages/queries'
import { Failed, Loading } from '../ui/states'
import { IntegrationChanges } from './IntegrationChanges'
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
  const files = <FilesDiff before={before.data?.files ?? {}} after={after.data.files} open={change.before ? 5 : 0} />
  const isIntegration = codeFrom === cluster && [before.data, after.data].every((one) => one && 'integration.yaml' in one.files)
  return isIntegration ? <IntegrationVersions cluster={cluster} change={change}>{files}</IntegrationVersions> : files
}

/** Two versions of an integration in the terms of its editor. `children` are its files, which stand alone if the cluster cannot compare those. */
function IntegrationVersions({ cluster, change: { before, after }, children }: { cluster: string; change: VersionChange; children: ReactNode }): ReactNode {
  const compared = useQuery({
    queryKey: ['integration-versions', cluster, before?.hash, after.hash], staleTime: Infinity, retry: false,
    queryFn: ({ signal }) => api.showSource(cluster, { name: after.services[0] ?? '', hash: after.hash, against: before?.hash }, { signal }),
  })
  if (compared.isPending) return <Loading />
  const diff = compared.data?.integration
  if (!diff) return children
  return <><IntegrationChanges diff={diff} /><details className="fold" open={diff.manual_code}><summary>{t('parts.details')}</summary>{children}</details></>
}
