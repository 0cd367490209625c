import { expect, test } from 'vitest'
import { t } from '../../text'
import { withSettingLabels } from './labels'

test('keys and flags become labels, but not values, paths or ordinary words', () => {
  expect(withSettingLabels('invalid settings: --traffic is "floating_address"; floating_address is in no network of /etc/upgrade_keys'))
    .toBe(`invalid settings: “${t('setup.traffic')}” is "floating_address"; “${t('setup.floating')}” is in no network of /etc/upgrade_keys`)
})

test('the flags of the names become labels', () => {
  expect(withSettingLabels('--node is "a b"; --cluster is "c d"; node a is down')).toBe(`“${t('setup.name')}” is "a b"; “${t('setup.cluster')}” is "c d"; node a is down`)
})
