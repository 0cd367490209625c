import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { setLanguage } from '../../text'
import { actorLabel, originLabel, revisionReason, subjectLabel } from './recorded'

test('actors and origins have labels, and accounts retain their names', () => {
  expect(['node node-1', 'local', 'nodes'].map(actorLabel)).toEqual(['Node node-1', 'Local user', 'nodes'])
  expect(['up --demo', 'a newer one'].map(originLabel)).toEqual(['Demo setup', 'a newer one'])
})

test.each([
  ['account/admin', 'Account admin'], ['node/node-2', 'Node node-2'], ['outgoing/erp', 'Connection erp'], ['message/a-1', 'Message a-1'],
  ['workflow/buy/order/1', 'Run order/1 (buy)'], ['once/pay/A1', 'Operation pay/A1'], ['pay/A1', 'pay/A1'], ['node', 'node'],
])('the subject %s is shown as %s', (subject, label) => {
  expect(subjectLabel(subject)).toBe(label)
})

test.each([
  ['../node/internal/ops/demo/install.go', 'install the demo'],
  ['../node/internal/ops/demo/install.go', "configure the demo's connections"],
  ['../node/internal/runtime/deploy/compiled.go', 'register the compiled-in services'],
  ['../node/internal/storage/adoption/migrate.go', 'retain settings whose defaults have changed'],
  ['../node/internal/ops/keysync/replacedriver.go', 'replace keys: re-encrypt all secrets'],
])('%s: "%s" is translated unless a user wrote it', (file, reason) => {
  expect(readFileSync(file, 'utf8')).toContain(`"${reason}"`)
  expect(revisionReason({ actor: 'node node-1', reason })).toMatch(/^[A-Z]/)
  expect(revisionReason({ actor: 'admin', reason })).toBe(reason)
})

test('the node generates the reason of a discard', () => {
  expect(readFileSync('../node/internal/ops/promotion/discard.go', 'utf8')).toContain('cmp.Or(reason, "discard local changes")')
})

test('the reason of a promotion omits its ID', () => {
  expect(revisionReason({ actor: 'ann', reason: 'Promoted from test (rollout ej6l3sv6)' })).toBe('Promoted from test')
})

test.each([
  ['revert Promoted from test (rollout ej6l3sv6)', 'Revert of “Promoted from test”', 'Rücknahme von „Übertragen von test“'],
  ['roll back May (rollout ej6l3sv6)', 'Rollback of “May”', 'Zurücksetzen von „May“'],
  ['discard local changes', 'Local changes discarded', 'Lokale Änderungen verworfen'],
  ['revert my change', 'revert my change', 'revert my change'],
])('the reason "%s" reads "%s"', (reason, english, german) => {
  onTestFinished(() => setLanguage('en'))
  expect(revisionReason({ actor: 'ann', reason })).toBe(english)
  setLanguage('de')
  expect(revisionReason({ actor: 'ann', reason })).toBe(german)
})
