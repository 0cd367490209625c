// The latest promotion from each source, and what was changed on the cluster since.
import { Button } from '@mantine/core'
import { GitCompareArrows } from 'lucide-react'
import { useState } from 'react'
import { useClusters, useFixed } from '../../api/queries'
import { may } from '../../api/role'
import type { Cluster, Promotion } from '../../api/types'
import { byObject, type ChangedObject, keyOf, sourceName, sourcesOf } from '../../shared/drift/drift'
import { href } from '../../shared/router/router'
import { CopyCommand } from '../../shared/ui/CopyCommand'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Panel } from '../../shared/ui/Panel'
import { Blank, Shown } from '../../shared/ui/states'
import { t } from '../../text'
import './drift.css'
import { Author, LocalChange } from './LocalChange'
import { useDrift } from './queries'

const pageLength = 50

export default function Drift({ cluster }: { cluster: Cluster }) {
  const drift = useDrift(cluster.id)
  return (
    <div className="page">
      <PageHeader title={t('place.drift')} help={t('promoted.help')} command={{ cluster, words: ['drift'] }} />
      <Shown of={drift}>
        {({ promotions, items }) => (promotions.length === 0
          ? <Blank icon={GitCompareArrows} title={t('promoted.empty')}><p className="quiet">{t('promoted.empty.help')}</p><a href={href(['c', cluster.id, 'history'])}>{t('place.history')}</a></Blank>
          : promotions.map((one) => <Source key={one.source} cluster={cluster} promotion={one} changes={byObject(items.filter((item) => item.source === one.source))} />)
        )}
      </Shown>
    </div>
  )
}

interface SourceProps {
  cluster: Cluster
  promotion: Promotion
  changes: ChangedObject[]
}

function Source({ cluster, promotion, changes }: SourceProps) {
  const name = sourceName(promotion, cluster, useClusters().data ?? [])
  const [limit, setLimit] = useState(pageLength)
  const { applied, source_revision: revision } = promotion
  return (
    <Panel
      className="drift" title={revision ? t('promoted.fromRevision', { name, revision }) : t('promoted.from', { name })}
      actions={applied.revision > 0 && may(cluster, 'developer') && <Button variant="default" component="a" href={href(['c', cluster.id, 'drift', String(applied.revision), 'revert'])}>{t('promoted.revert')}</Button>}
    >
      <Author cluster={cluster} of={applied} />
      <div className="toolbar">
        <h3 className="grow">{changes.length > 0 ? t('promoted.changes', { n: changes.length }) : t('promoted.unchanged')}</h3>
        {changes.length > 0 && <CopyBack cluster={cluster} promotion={promotion} changes={changes} />}
      </div>
      {changes.slice(0, limit).map((items) => <LocalChange key={items[0].target_id} cluster={cluster} items={items} open={changes.length <= 10} />)}
      {changes.length > limit && <Button variant="default" onClick={() => setLimit(limit + pageLength)}>{t('list.more')}</Button>}
    </Panel>
  )
}

/** Omits renamed and deleted definitions: the source matches by name, so it would get a duplicate or nothing. */
function CopyBack({ cluster, promotion, changes }: SourceProps) {
  const sources = sourcesOf(promotion.source, cluster, useClusters().data ?? [])
  const fixed = useFixed()
  const updated = changes.filter((items) => items.every((item) => item.op === 'update'))
  const keys = updated.map(([item]) => keyOf(item))
  const drift = updated.flat().map((item) => (item.field ? `${keyOf(item)}/${item.field}` : keyOf(item)))
  if (keys.length === 0) return null
  const writable = sources.filter((source) => may(source, 'developer'))
  if (writable.length === 0) {
    const help = sources[0] ? t('promoted.noAccess', { name: sources[0].name }) : t(fixed ? 'promoted.export' : 'promoted.exportOrAdd')
    return <><span className="quiet small">{help}</span><CopyCommand cluster={cluster} words={['export', '--project', 'hotfix', ...keys]} /></>
  }
  return writable.map((source) => (
    <Button key={source.id} component="a" href={href(['rollouts', 'copy'], { from: cluster.id, to: source.id, keys: keys.join('\n'), drift: drift.join('\n') })}>{t('promoted.copyBack', { name: source.name })}</Button>
  ))
}
