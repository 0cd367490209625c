import type { ReactNode } from 'react'
import type { Cluster } from '../../api/types'
import { t } from '../../text'

/** Warns before something is resumed on a test copy. */
export function CopyWarning({ cluster: { name, copy_of: original } }: { cluster: Cluster }): ReactNode {
  return original && <div className="box warn" role="alert">{t('resume.copy', { name, original })}</div>
}
