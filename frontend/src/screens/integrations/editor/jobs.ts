// The order of the gallery's cards, their headings, and the search among them.
import type { IntegrationStarter } from '../../../api/types'
import { optionText } from './context'
import { newDraft } from './draft'
import { entriesOf } from './parts'

const groups: Readonly<Record<string, readonly string[]>> = {
  common: ['file-to-table', 'workbook-to-table', 'webhook-to-api', 'query-to-mail', 'move-files', 'blank'],
  tables: ['api-to-table', 'only-new', 'mirror', 'call-procedure', 'filter', 'check-file', 'lookup', 'header-and-lines', 'pick-from-list', 'group-list', 'extract-from-text'],
  apis: ['table-api', 'approval', 'only-changes', 'api-in-batches', 'account-and-contact', 'route', 'webhook-to-queue'],
  files: ['export-and-mark', 'download-to-workbook', 'unpack-archive', 'join-files', 'group', 'list-to-mail'],
  documents: ['layout-to-table', 'query-to-fixed', 'edi-to-tables', 'subtotals', 'embedded-files'],
  devices: ['readings-to-table', 'notify-once', 'hl7-to-table', 'route-hl7'],
}

export interface JobGroup {
  id: string
  jobs: IntegrationStarter[]
}

/** Whether the card's texts, its parts or its format have every word of the search. */
function matches({ id, model }: IntegrationStarter, search: string): boolean {
  const parts = entriesOf(newDraft(model, [])).slice(0, -1).map((one) => one.title)
  const text = [optionText('job', id), optionText('job', `${id}.help`), ...parts, model.source.format].join(' ').toLowerCase()
  return search.toLowerCase().split(/\s+/).every((word) => text.includes(word))
}

/** The groups that have a matching job. The jobs that only a newer node knows come last. */
export function groupJobs(all: readonly IntegrationStarter[], search: string): JobGroup[] {
  const found = all.filter((one) => matches(one, search))
  const known = Object.values(groups).flat()
  return [
    ...Object.entries(groups).map(([id, members]) => ({ id, jobs: members.flatMap((member) => found.filter((one) => one.id === member)) })),
    { id: 'other', jobs: found.filter((one) => !known.includes(one.id)) },
  ].filter(({ jobs }) => jobs.length > 0)
}
