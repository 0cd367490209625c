import type { Rollout } from '../../api/types'
import { t } from '../../text'

const shownNames = 3

function brief(names: string[]): string {
  const distinct = [...new Set(names)]
  const rest = distinct.length - shownNames
  return distinct.slice(0, shownNames).join(', ') + (rest > 0 ? ` +${rest}` : '')
}

/** What a rollout changes and where: "orders → North, South". */
export function scopeOf({ source, binaries = [], targets }: Rollout): string {
  const names = source ? source.keys.map((key) => key.slice(key.indexOf('/') + 1)) : binaries.map((one) => one.name)
  return `${brief(names) || t('rollout.source.all')} → ${brief(targets.map((one) => one.name))}`
}
