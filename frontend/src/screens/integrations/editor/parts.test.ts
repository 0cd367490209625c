import { expect, it } from 'vitest'
import type { IntegrationTarget } from '../../../api/types'
import { newDraft } from './draft'
import { entriesOf, targetKinds } from './parts'

const details = (targets: IntegrationTarget[]): (string | undefined)[] =>
  entriesOf(newDraft({ version: 1, name: 'adt', source: {}, targets }, [])).filter((one) => one.member).map((one) => one.detail)

it('names an HL7 target, not its connection', () => {
  expect(details([{ name: 'lab', connection: 'engine', hl7: {} }, { name: 'ward', connection: 'engine', hl7: {} }])).toEqual(['lab', 'ward'])
})

it.each(targetKinds)('two equal %s targets have different cards', (kind) => {
  expect(details(['first', 'second'].map((name) => ({ name, connection: 'erp', [kind]: {} })))).toEqual([expect.stringMatching(/^first/), expect.stringMatching(/^second/)])
})
