// The local changes of one definition or package, each with its author and reason.
import { useState } from 'react'
import { useServices } from '../../api/queries'
import type { Attribution, Cluster, DriftItem } from '../../api/types'
import { SourceDiff } from '../../shared/changes/SourceChanges'
import type { ChangedObject } from '../../shared/drift/drift'
import { href } from '../../shared/router/router'
import { Shown } from '../../shared/ui/states'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'

export function Author({ cluster, of }: { cluster: Cluster; of: Attribution | undefined }) {
  if (!of) return <div className="drift-author quiet">{t('promoted.noAuthor')}</div>
  return (
    <div className="drift-author">
      <div>{of.reason || <span className="quiet">{t('history.noReason')}</span>}</div>
      <div className="small quiet">
        {of.actor} · <Ago at={of.at} />
        {of.revision > 0 && <> · <a href={href(['c', cluster.id, 'history', 'compare'], { from: String(of.revision - 1), to: String(of.revision) })}>{t('history.revision', { n: of.revision })}</a></>}
      </div>
    </div>
  )
}

export function LocalChange({ cluster, items, open: initially }: { cluster: Cluster; items: ChangedObject; open: boolean }) {
  const [open, setOpen] = useState(initially)
  const [first] = items
  const op = items.find((item) => item.op !== 'update')?.op ?? 'update'
  return (
    <details className="entry change" data-op={op} open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <span className="op">{t(`op.${op}`)}</span>
        <span className="grow cut"><span className="quiet">{first.kind}/</span><strong>{first.name}</strong></span>
        <span className="quiet small cut">{[...new Set(items.flatMap((item) => item.changed?.actor ?? []))].join(', ')}</span>
      </summary>
      {open && (
        <div className="drift-change">
          {first.field ? <Fields cluster={cluster} items={items} /> : <Author cluster={cluster} of={first.changed} />}
          {first.kind === 'package' && op === 'update' && <div><Code cluster={cluster} item={first} /></div>}
          {op !== 'update' && <div className="quiet small">{t('promoted.repeat')}</div>}
        </div>
      )}
    </details>
  )
}

function Value({ of }: { of: unknown }) {
  return of === undefined ? <span className="quiet">{t('promoted.default')}</span> : <code>{typeof of === 'string' && of !== '' ? of : JSON.stringify(of)}</code>
}

function Fields({ cluster, items }: { cluster: Cluster; items: DriftItem[] }) {
  return (
    <table className="plain">
      <thead><tr><th>{t('promoted.field')}</th><th>{t('promoted.value')}</th><th>{t('promoted.current')}</th><th>{t('promoted.author')}</th></tr></thead>
      <tbody>
        {items.map((item) => (
          <tr key={item.field}><td>{item.field}</td><td><Value of={item.promoted} /></td><td><Value of={item.current} /></td><td><Author cluster={cluster} of={item.changed} /></td></tr>
        ))}
      </tbody>
    </table>
  )
}

/** The values of a package's item are the hashes of its two versions. */
function Code({ cluster, item }: { cluster: Cluster; item: DriftItem }) {
  return (
    <Shown of={useServices(cluster.id)}>
      {(all) => {
        const services = all.filter((one) => one.package === item.name).map((one) => one.name)
        if (services.length === 0 || typeof item.promoted !== 'string' || typeof item.current !== 'string') return <p className="quiet">{t('changes.source.missing')}</p>
        return <SourceDiff cluster={cluster.id} change={{ before: { hash: item.promoted, services }, after: { hash: item.current, services } }} />
      }}
    </Shown>
  )
}
