// Changes of definitions, grouped by what they do, each with its difference as YAML below it.
import { Button } from '@mantine/core'
import { memo, useState } from 'react'
import { isObject } from '../../api/pointer'
import type { Change, Cluster } from '../../api/types'
import { t } from '../../text'
import { ruleText } from '../jobs/words'
import { href } from '../router/router'
import { definitionLabel, kindName } from '../ui/kinds'
import { useReadableChanges } from './certificates'
import { type Group, grouped, keyOf } from './groups'
import { withShortPem } from './ShortValue'
import { SourceChanges } from './SourceChanges'
import { withShortHashes } from './versions'
import { yamlDiff } from './yamlDiff'

const atOnce = 100

interface Props {
  cluster: Cluster
  changes: readonly Change[]
  /** They are done: what they made may be there. */
  past?: boolean
}

export function Changes({ cluster, changes, past = false }: Props) {
  const [open, setOpen] = useState(changes.length <= 3)
  const [turn, setTurn] = useState(0)
  const groups = grouped(changes)
  return (
    <div className="changes">
      <div className="row wrap">
        <span className="grow">{groups.map((group) => <span key={group.op} className="count" data-op={group.op}>{t(`changes.${group.op}`, { n: group.changes.length })}</span>)}</span>
        <Button variant="subtle" onClick={() => { setOpen(!open); setTurn(turn + 1) }}>{open ? t('changes.close') : t('changes.open')}</Button>
      </div>
      {groups.map((group) => <One key={group.op + String(turn)} cluster={cluster} past={past} group={group} open={open} />)}
      <SourceChanges cluster={cluster.id} changes={changes} />
    </div>
  )
}

function One({ cluster, past, group, open }: { cluster: Cluster; past: boolean; group: Group; open: boolean }) {
  const [shown, setShown] = useState(atOnce)
  const left = group.changes.length - shown
  return (
    <>
      {group.changes.slice(0, shown).map((change) => <Entry key={keyOf(change)} cluster={cluster} past={past} change={change} open={open} />)}
      {left > 0 && <Button variant="default" onClick={() => setShown(shown + 10 * atOnce)}>{t('changes.more', { n: left })}</Button>}
    </>
  )
}

const Entry = memo(function Entry({ cluster, past, change, open: first }: { cluster: Cluster; past: boolean; change: Change; open: boolean }) {
  const [open, setOpen] = useState(first)
  return (
    <details className="entry change" data-op={change.op} open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        <span className="op">{t(`op.${change.op}`)}</span>
        <span className="grow cut"><span className="quiet">{kindName(change.kind)} </span><strong>{change.name}</strong>{change.new_name && <> → <strong>{change.new_name}</strong></>}</span>
        <span className="quiet small">{t('changes.fields', { n: (change.diff ?? []).length })}</span>
      </summary>
      {open && (
        <div>
          <YamlDiff cluster={cluster.id} diff={withShortHashes(change)} label={definitionLabel(change)} />
          {(past ? change.op !== 'delete' : change.op !== 'create') && <p className="small"><a href={href(['c', cluster.id, 'd', change.kind, name(change, past)])}>{t('history.open', { name: name(change, past) })}</a></p>}
        </div>
      )}
    </details>
  )
})

/** Under which name it is there now. */
const name = (change: Change, past: boolean) => (past ? (change.new_name ?? change.name) : change.name)

function withoutPem(value: unknown): unknown {
  if (typeof value === 'string') return withShortPem(value)
  if (Array.isArray(value)) return value.map(withoutPem)
  return isObject(value) ? Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, withoutPem(inner)])) : value
}

/** Says a schedule in words, after its line. */
function scheduleComment(line: string): string {
  const [, name = '', value = ''] = /^(cron|interval): ["']?(.*?)["']?$/.exec(line) ?? []
  const words = name && ruleText({ [name]: value })
  return words ? `  # ${words}` : ''
}

/** With the ID of a cluster, certificates are shown as their summaries. */
export function YamlDiff({ cluster = '', diff, label }: { cluster?: string; diff: Change['diff']; label: string }) {
  const lines = yamlDiff(useReadableChanges(cluster, diff).map((one) => ({ ...one, before: withoutPem(one.before), after: withoutPem(one.after) })))
  if (lines.length === 0) return <p className="quiet">{t('changes.nothing')}</p>
  return (
    <pre className="yaml lines" tabIndex={0} aria-label={t('changes.diff', { name: label })}>
      {lines.map((line, i) => <span key={i} data-sign={line.sign}><span className="sign">{line.sign}</span>{line.text}{scheduleComment(line.text)}{'\n'}</span>)}
    </pre>
  )
}
