// The items of a plan, each with the control that answers it.
import { Button, Checkbox, Radio } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { show } from '../../../shared/changes/Diff'
import { keyOf } from '../../../shared/changes/groups'
import { listed } from '../../../shared/changes/RollBack'
import { ShortValue } from '../../../shared/changes/ShortValue'
import type { Field } from '../../../shared/form/model'
import { pathTitle, useFields } from '../../../shared/form/titles'
import { fieldAt } from '../../../shared/form/valueText'
import { definitionLabel, labelOfID } from '../../../shared/ui/kinds'
import { actorLabel, revisionReason } from '../../../shared/ui/recorded'
import { Ago } from '../../../shared/ui/time'
import { type Key, t } from '../../../text'
import { itemLabel, usePlannedIntegrations } from '../labels'
import { type Answer, withChoice } from './answers'
import { CodeDiff } from './CodeDiff'
import type { Plans } from './plans'
import { choicesOf, groupBy, type Row } from './rows'

export interface Scope {
  plans: Plans
  /** Name of the source; undefined in a revert. */
  source: string | undefined
  /** Number of clusters that share the plan. */
  size: number
}

interface RowProps {
  row: Row
  scope: Scope
}

const pageSize = 50
const causes = new Set(['target_changed', 'both_changed', 'no_origin', 'site', 'cluster_setting', 'protected', 'dependency', 'not_pruned', 'shared', 'no_code', 'duplicate', 'subscription', 'older_source', 'drift'])
const tones: Record<string, string> = { create: 'ok', delete: 'critical', rename: 'warning' }

function Title({ row: { item, entry } }: { row: Row }): ReactNode {
  const integrations = usePlannedIntegrations(entry.id, entry.plan, item.kind === 'package')
  return item.kind === 'package' ? itemLabel(keyOf(item), undefined, integrations) : definitionLabel(item)
}

/** One card per definition or package. */
export function Items({ rows, scope }: { rows: Row[]; scope: Scope }): ReactNode {
  const [limit, setLimit] = useState(pageSize)
  const cards = groupBy(rows, ({ item }) => keyOf(item))
  return (
    <>
      {cards.slice(0, limit).map((card) => (
        <div key={keyOf(card[0].item)} className="review-card">
          {card[0].item.field && <strong><Title row={card[0]} /></strong>}
          {card.map((row) => <Item key={row.key} row={row} scope={scope} />)}
        </div>
      ))}
      {cards.length > limit && <Button variant="default" onClick={() => setLimit(cards.length)}>{t('changes.more', { n: cards.length - limit })}</Button>}
    </>
  )
}

/** The fields of a schedule are one item, which has the name of the first. */
const titleOf = (fields: Field[], path: string): string => (path === 'cron' ? t('jobs.when') : pathTitle(fields, path.split('.')))

function Item({ row, scope }: RowProps): ReactNode {
  const { item, entry, section, all } = row
  const answer = entry.answers.choices[item.id]?.answer
  const choose = (next: Answer | undefined) => scope.plans.answer(all.map((one) => one.entry.id), (now) => withChoice(now, item.id, next && { answer: next, section }))
  const selected = answer ? answer === 'take' : section !== 'retained'
  const deselectedFor = section === 'conflicts' && answer !== 'skip' && entry.plan.deselected?.get(item.id)
  const toggle = () => choose(answer ? undefined : selected ? 'skip' : 'take')
  const fields = useFields(entry.id, item.kind)
  const label = <>{item.field ? titleOf(fields, item.field) : <strong><Title row={row} /></strong>} {(!item.field || item.op === 'rename') && <span className="badge" data-tone={selected ? tones[item.op] : undefined}>{t(`review.op.${item.op}`)}</span>}</>
  return (
    <div className="review-item" data-item={item.id} data-selected={selected}>
      <div className={item.field ? '' : 'review-wide'}>{section === 'conflicts' ? label : <Checkbox label={label} aria-label={item.id} checked={selected} disabled={item.cause === 'no_code'} onChange={toggle} />}</div>
      {item.field && <Values row={row} field={fieldAt(fields, item.field.split('.'))} />}
      <Explanation row={row} scope={scope} />
      {deselectedFor && <div className="review-wide small">{t('review.deselectedElsewhere', { names: deselectedFor })}</div>}
      {section === 'conflicts' && (
        <div className="review-wide row wrap review-choices" role="radiogroup" aria-label={item.id}>
          {choicesOf(item, scope.source).map(([value, text]) => <Radio key={value} name={`${entry.id} ${row.key}`} label={text} checked={answer === value} onChange={() => choose(value)} />)}
        </div>
      )}
      {item.kind === 'package' && <div className="review-wide"><CodeDiff entry={entry} item={item} open={section !== 'retained' && item.op === 'update'} /></div>}
    </div>
  )
}

function Values({ row: { item, entry, all }, field }: { row: Row; field: Field | undefined }): ReactNode {
  const current = groupBy(all, (one) => show(one.item.target))
  const entered = all.every((one) => item.id in one.entry.answers.values)
  return (
    <div className="review-values">
      {item.op !== 'create' && current.map((same) => (
        <span key={same[0].entry.id}>{current.length > 1 && `${listed(same.map((one) => one.entry.name))}: `}<ShortValue cluster={entry.id} field={field} side="target" value={same[0].item.target} /></span>
      ))}
      <span>{item.op !== 'create' && '→ '}{entered ? t('review.entered') : <ShortValue cluster={entry.id} field={field} side="source" value={item.source} />}</span>
    </div>
  )
}

function Explanation({ row: { item, all }, scope }: RowProps): ReactNode {
  const cause = causes.has(item.cause) && !(item.cause === 'site' && item.op === 'create')
  const key = scope.source === undefined && ['both_changed', 'target_changed'].includes(item.cause) ? 'changed_since' : item.related === 'restore' ? 'restored' : item.cause === 'older_source' && item.related ? 'older_definition' : item.cause
  return (
    <div className="review-wide quiet small">
      {all.length < scope.size && `${t('review.only', { names: listed(all.map((one) => one.entry.name)) })} `}
      {cause && t(`review.cause.${key}` as Key, { related: labelOfID(item.related ?? ''), given: show(item.source), received: show(item.target) })}
      {all.map(({ entry, item: { changed } }) => changed && (
        <div key={entry.id}>{t('review.changedBy', { name: entry.name, revision: changed.revision, actor: actorLabel(changed.actor) })}, <Ago at={changed.at} />{changed.reason && `: ${revisionReason(changed)}`}</div>
      ))}
    </div>
  )
}
