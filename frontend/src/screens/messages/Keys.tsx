// The business keys of a message.
import type { Cluster, Message } from '../../api/types'
import { KeyLinks } from '../../shared/messages/KeyLinks'
import { t } from '../../text'

export { keyLabel } from '../../shared/messages/KeyLinks'

export const keysText = ({ keys = [] }: Message): string => keys.map(({ name, value }) => `${name}=${value}`).join(', ')

/** Links each key to its timeline. */
export function Keys({ cluster, message: { keys = [], more_keys: more, dropped_keys: dropped } }: { cluster: Cluster; message: Message }) {
  return (
    <span className="business-keys">
      <KeyLinks cluster={cluster} keys={keys} />
      {!!more && <span className="quiet">{t('businessKeys.more', { n: more })}</span>}
      {!!dropped && <span className="warn-text">{t('businessKeys.dropped', { n: dropped })}</span>}
    </span>
  )
}
