// What a run did besides writing, skipping and rejecting records.
import type { ReactNode } from 'react'
import type { IntegrationNotRemoved, IntegrationRun } from '../../api/types'
import { type Key, optionalText, t } from '../../text'

/** The reason and the next step. It is empty for a reason of a later release. */
export function whyNotRemoved({ reason, line, table = '' }: IntegrationNotRemoved): string {
  const key = `integrations.notRemoved.${reason}`
  return [optionalText(key) && t(key as Key, { table }), line && t('integrations.notRemoved.line', { line: String(line) })].filter(Boolean).join(' ')
}

export function RunNotes({ run: { state, reread = 0, counts: { read, removed = 0, repeated = 0, asked = 0 }, not_removed: withheld } }: { run: IntegrationRun }): ReactNode {
  return (
    <>
      {state === 'running' && reread > 0 && <div className="small">{t('integrations.reread', { n: reread, total: read })}</div>}
      {asked > 0 && <div className="small">{t('integrations.asked', { n: asked })}</div>}
      {removed > 0 && <div className="small">{t('integrations.removedRows', { n: removed })}</div>}
      {withheld && <div className="small warn-text">{t('integrations.notRemoved')} {whyNotRemoved(withheld)}</div>}
      {repeated > 0 && <div className="small warn-text">{t('integrations.repeated', { n: repeated })}</div>}
    </>
  )
}
