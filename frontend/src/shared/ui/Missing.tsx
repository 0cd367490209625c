import type { Coverage } from '../../api/types'
import { t } from '../../text'

/** Says which nodes did not answer, so that nobody takes a part for the whole. */
export function Missing({ coverage }: { coverage: Coverage | undefined }) {
  const missing = coverage?.missing ?? []
  if (missing.length === 0) return null
  return <div className="box warn small" role="status" style={{ paddingBlock: 'var(--sb-2)' }}>{t('state.missing', { n: missing.length, names: missing.join(', ') })}</div>
}
