// The verdicts of the cluster's compiler and of the type checker.
import { Failed } from '../../shared/ui/states'
import { t } from '../../text'
import type { Check } from './queries'
import type { TypeCheck } from './typecheck/useTypeCheck'

export function CheckStatus({ check, errors, types }: { check: Check; errors: number; types: TypeCheck }) {
  if (check.error !== undefined) return <Failed error={check.error} />
  return (
    <div role="status" className="small quiet">
      {!check.fresh ? t('check.running') : errors > 0 ? t('check.bad', { n: errors }) : <>{t('check.good')} <TypeStatus types={types} /></>}
    </div>
  )
}

/** Without an input schema, the checker cannot find a misspelled field. */
export function SchemaHint({ check }: { check: Check }) {
  const untyped = check.checked?.services.filter((one) => one.input === undefined && /\.m?ts$/.test(one.file)) ?? []
  if (!untyped[0]) return null
  return <div className="small quiet">{t('types.noSchema', { n: untyped.length, name: untyped[0].name })} <code>{'input: t.object({…})'}</code></div>
}

export function TypeStatus({ types: { state, problems, error, retry } }: { types: TypeCheck }) {
  if (state === 'off') return t('check.noTypes')
  if (state === 'checking') return t('types.checking')
  if (state === 'failed') return <span className="warn-text">{t('types.failed', { why: error })} <button type="button" className="link" onClick={retry}>{t('types.retry')}</button></span>
  return problems.length === 0 ? t('types.good') : <span className="warn-text">{t('types.bad', { n: problems.length })}</span>
}
