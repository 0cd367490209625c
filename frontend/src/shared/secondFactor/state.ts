import type { SecondFactor } from '../../api/types'
import { t } from '../../text'

/** Describes a second factor in a few words; empty for an account without a password. */
export function factorState(factor: SecondFactor | undefined): string {
  if (!factor) return ''
  if (factor.enrolled) return t(factor.required ? 'factor.state.enforced' : 'factor.state.enabled')
  return t(factor.required ? 'factor.state.pending' : 'factor.state.none')
}
