import { t } from '../../text'
import rule from './nameRule.json' // node/config tests that it is the node's rule

const pattern = new RegExp(rule.pattern)

/** What is wrong with the name of a node or cluster. An empty one selects the default. */
export function nameError(typed = ''): string | undefined {
  const name = typed.trim()
  return name === '' || pattern.test(name) ? undefined : t('setup.name.invalid')
}
