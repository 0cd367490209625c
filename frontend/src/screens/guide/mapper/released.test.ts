import { assert, expect, it } from 'vitest'
import type { Files } from '../../../shared/packages/files'
import { initialChoices, type NewDefinition } from '../plan'
import { draftOf, mappingOfDraft, readingOf, updatedChannel, withChannel } from './draft'
import { mappingOf } from './generate'
import { emptyRule } from './model'

interface Sample {
  definitions: NewDefinition[]
  package: { files: Files }
}

const samples = import.meta.glob<Sample>('../../../../../build/released/*/mapper/*.json', { import: 'default', eager: true })

// TestMapperPackages in build/released runs these packages.
it.each(Object.entries(samples))('reopens %s with the same mapping and channel', (_, { definitions, package: { files } }) => {
  const stored = mappingOf(files)
  assert(stored, 'the package counts as edited')
  const spec = definitions.find((one) => one.kind === 'channel')?.spec
  const draft = draftOf(withChannel(stored, spec), initialChoices('other', 'Asia/Tokyo'))
  const columns = stored.fields.map((field) => ({ ...field, ...emptyRule, lookup: undefined }))
  const reopened = mappingOfDraft(draft, { reading: readingOf(draft), sources: [], columns, keys: [], service: stored.service })
  expect(reopened).toEqual(stored)
  expect(updatedChannel(spec, stored, reopened)).toEqual(spec)
})
