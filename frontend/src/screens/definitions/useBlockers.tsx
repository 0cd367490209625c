// Says beside the save button why it did not proceed. The fields may be out of view, or have shown their errors before.
import { type ReactNode, useState } from 'react'
import type { Fault } from '../../shared/form/check'
import type { Field } from '../../shared/form/model'
import { faultTitle } from '../../shared/form/titles'
import { nameFault } from '../../shared/form/useFaults'
import { same } from '../../shared/values/diff'
import { t } from '../../text'

interface Blockers {
  /** Absent once the draft has changed. */
  note: ReactNode
  /** Whether the faults, or an input whose text is not in the draft yet, prevent a save. Such an input gets the focus. */
  blocks: (form: HTMLElement | null, faults: readonly Fault[]) => boolean
}

function reveal(input: HTMLElement): void {
  for (let fold = input.closest('details'); fold; fold = fold.parentElement?.closest('details') ?? null) fold.open = true
  input.focus()
}

export function useBlockers(fields: readonly Field[], draft: unknown): Blockers {
  const [last, setLast] = useState<{ draft: unknown; titles: string[] }>()
  const titleAt = (pointer: string): string => (pointer === nameFault ? t('column.name') : faultTitle(fields, pointer) || t('save.blocked.marked'))
  const blocks: Blockers['blocks'] = (form, faults) => {
    const unread = form?.querySelector<HTMLElement>('[data-unread]')
    const pointers = faults.map((fault) => fault.pointer)
    if (unread) {
      reveal(unread)
      pointers.unshift(unread.closest<HTMLElement>('[data-pointer]')?.dataset.pointer ?? '')
    }
    setLast(pointers.length > 0 ? { draft, titles: [...new Set(pointers.map(titleAt))] } : undefined)
    return pointers.length > 0
  }
  const note = last && same(last.draft, draft) && <div className="definition-test bad-text" aria-live="assertive">{t('save.blocked', { fields: last.titles.join(', ') })}</div>
  return { note, blocks }
}
