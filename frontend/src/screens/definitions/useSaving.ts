import { useRef, useState } from 'react'
import { problemOf } from '../../api/http'
import type { Definition } from '../../api/types'
import { check, type Fault } from '../../shared/form/check'
import { nameFault, useFaults } from '../../shared/form/useFaults'
import { go, href } from '../../shared/router/router'
import { t } from '../../text'
import { forgetDraft } from './draft'
import { errorMarks, reveal } from './reveal'
import { conflictOf, specFaults } from './save'
import { useBlockers } from './useBlockers'
import { asDefaults, asStored, type Edit, type Editing, type Subject } from './useEdit'
import { useWrite } from './useWrite'

/** The way of an edit to what is stored: its faults, the review, the write, a conflict; or it is given up. */
export function useSaving({ cluster, kind, fields, stored, defaults }: Subject, { edit, setEdit, spec, behind }: Editing) {
  const [faults, setFaults] = useFaults(fields, { spec, name: edit.name })
  const [warnings, setWarnings] = useFaults(fields, { spec, name: edit.name })
  const [step, setStep] = useState<'review' | 'conflict'>()
  const box = useRef<HTMLDivElement>(null)
  const { note, blocks } = useBlockers(fields, [edit.name, spec])
  const close = () => setStep(undefined)
  const showFaults = (found: Fault[]) => {
    setFaults(found)
    close()
    setTimeout(() => reveal(box.current, errorMarks))
  }
  const leaveReview = (found: Fault[]) => {
    setWarnings(found)
    close()
    setTimeout(() => reveal(box.current, '.field-warning'))
  }
  const write = useWrite({
    cluster, kind, stored, edit, spec,
    onDone: (written) => {
      setEdit((now) => ({ ...asStored(written), ...textOf(now) }))
      close()
      setFaults([])
    },
    onRefused: (error) => {
      if (conflictOf(error) && stored) setStep('conflict')
      else if ((problemOf(error).errors ?? []).length > 0) showFaults(specFaults(problemOf(error), false))
    },
  })
  const review = () => {
    const found = check(fields, spec, t)
    if (edit.name.trim() === '') found.unshift({ pointer: nameFault, message: t('check.required') })
    const blocked = blocks(box.current, found)
    if (found.length > 0) showFaults(found)
    else if (!blocked && !edit.broken) {
      write.reset()
      setFaults([])
      setWarnings([])
      setStep('review')
    }
  }
  const discard = () => {
    forgetDraft(cluster.id, kind.name, stored?.name ?? '')
    setFaults([])
    setWarnings([])
    if (stored) setEdit(asStored(stored))
    else if (defaults) setEdit(asDefaults(defaults))
    else go(href(['c', cluster.id, 'd', kind.name]))
  }
  const merge = (theirs: Definition, merged: unknown) => {
    setEdit((now) => ({ ...asStored(theirs), spec: merged, ...textOf(now) }))
    write.reset()
    close()
  }
  const theirs = conflictOf(write.error) ?? (behind ? stored : undefined)
  // An outdated draft cannot be saved, so it is merged before its review. During a write, the newer version can be this edit's own.
  const shownStep = step === 'review' && behind && write.isIdle ? 'conflict' : step
  return { box, note, faults, warnings, step: shownStep, setStep, showFaults, leaveReview, write, review, discard, theirs, merge }
}

/** What is kept of an edit when another one begins: its text. */
const textOf = ({ text }: Edit) => (text === undefined ? {} : { text })
