// What a promotion changes on the target, with source diffs, and why it is not ready.
import type { Problem } from '../../api/types'
import { t } from '../../text'
import { Changes } from '../changes/Changes'
import { places } from '../changes/documents'
import { listed } from '../changes/RollBack'
import type { PromotionPlan } from './promote'

export function PromotionChanges({ plan }: { plan: PromotionPlan }) {
  const unanswered = plan.needs.filter((one) => !one.answered)
  const added = plan.dependencies.filter((one) => one.selected && plan.changes.some(({ kind, name }) => `${kind}/${name}` === one.key)).map((one) => one.key)
  const retained = plan.fields.filter((one) => !one.selected).map((one) => `${one.key} ${one.pointer}`)
  return (
    <>
      {unanswered.length > 0 && <div className="box warn" role="status">{t('promotion.unanswered', { n: unanswered.length, names: listed(unanswered.map((one) => one.label)) })}</div>}
      {plan.problem && <Rejected plan={plan} problem={plan.problem} />}
      {plan.warnings.length > 0 && <div className="box warn"><ul className="marks">{plan.warnings.map((one) => <li key={one}>{one}</li>)}</ul></div>}
      {added.length > 0 && <p>{t('promotion.added', { n: added.length, names: listed(added) })}</p>}
      {retained.length > 0 && <p>{t('promotion.retained', { n: retained.length, name: plan.to.name, names: listed(retained) })}</p>}
      {plan.changes.length > 0 ? <Changes cluster={plan.to} codeFrom={plan.from.id} changes={plan.changes} /> : !plan.problem && <p>{t('promotion.nothing')}</p>}
    </>
  )
}

function Rejected({ plan, problem }: { plan: PromotionPlan; problem: Problem }) {
  const faults = places(problem, plan.body().documents.map(({ name }) => ({ path: name, text: '' })))
  return (
    <div className="box bad" role="alert">
      <strong>{t('promotion.rejected', { name: plan.to.name })}</strong>
      {problem.errors?.some((one) => one.pointer === '/packages') && <p>{t('promotion.older', { name: plan.to.name })}</p>}
      <ul>
        {faults.map((one, i) => <li key={i}><code>{one.path ?? ''} {one.pointer}</code> {one.message}</li>)}
        {problem.messages?.map((one, i) => <li key={i}><code>{one.file}:{one.line}:{one.column}</code> {one.text}</li>)}
      </ul>
    </div>
  )
}
