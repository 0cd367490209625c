// Assigns health findings to the navigation entries where they can be investigated.
import type { Finding, TodoItem } from '../api/types'
import { hasRejectedRecords, rejectedRecordsOf } from '../shared/health/listed'
import { entryOf } from './sections'

const byCondition = new Map([
  ['unresolved', 'messages'], ['unknown_outcome', 'outcomes'], ['backlog', 'queues'], ['odb', 'odb'], ['backup_age', 'backup'], ['paused', ''],
  ['workflow_parked', 'workflows'], ['workflow_paused', 'workflows'], ['workflow_overdue', 'workflows'], ['workflow_failed', 'workflows'], ['upgrade_failed', 'upgrade'],
])

/** Candidate entries, the most specific first. Whatever is not a definition belongs to the nodes. */
function candidates({ condition, kind }: Finding): (string | undefined)[] {
  return [condition === 'certificate' && kind === 'node' ? 'keys' : byCondition.get(condition), entryOf(`d/${kind}`), 'nodes']
}

const fires = (finding: Finding, now: number) => !finding.no_alert && (!finding.for_seconds || now - Date.parse(finding.since) >= 1000 * finding.for_seconds)

/** Findings by entry id. Each counts for the visible entries that resolve it, and for Alerts once it has lasted long enough to fire. */
export function findingsByEntry(findings: readonly Finding[], visible: ReadonlySet<string>, now: number, todo: readonly TodoItem[] = []): Map<string, Finding[]> {
  const found = new Map([...visible].map((id): [string, Finding[]] => [id, []]))
  for (const finding of findings) {
    const id = [rejectedRecordsOf(finding, todo) && 'rejected', ...candidates(finding)].find((one) => one !== undefined && visible.has(one))
    if (id !== undefined) found.get(id)?.push(finding)
    if (id !== 'rejected' && hasRejectedRecords(finding, todo)) found.get('rejected')?.push(finding) // it also counts failed inputs
    if (fires(finding, now)) found.get('alerts')?.push({ ...finding, value: 1 }) // one alert, whatever it counts
  }
  return found
}

/** The number on a badge. Each unknown outcome and parked run needs its own decision, although a service has one finding for all. */
export const problemCount = (findings: readonly Finding[]): number =>
  findings.reduce((sum, { condition, value }) => sum + (condition === 'unknown_outcome' || condition === 'workflow_parked' ? value ?? 1 : 1), 0)
