import { type ReactNode, useState } from 'react'
import { pointerOf } from '../../api/pointer'
import { t } from '../../text'
import { useForm } from './context'
import { hasFault, isCustomized, type Placed } from './layout'

/**
 * Folded fields. The fold opens for a non-default value, and stays open during a search or while it has an error.
 * Its fields are first rendered when it opens, because every edit renders all fields of the form again.
 */
export function Fold({ title, holds, children }: { title: string; holds: readonly Placed[]; children: ReactNode }) {
  const form = useForm()
  const customized = holds.some((one) => isCustomized(form.spec, one))
  const faulty = holds.some((one) => hasFault(form, one.at))
  const [open, setOpen] = useState(customized)
  const [wanted, setWanted] = useState(false)
  if (wanted !== (customized || faulty)) {
    setWanted(!wanted)
    if (!wanted) setOpen(true)
  }
  if (faulty && !open) setOpen(true) // it must not close while the user corrects the value
  const forced = faulty || !!form.search
  const [rendered, setRendered] = useState(customized)
  if (!rendered && (open || forced)) setRendered(true)
  return (
    <details className="fold fields-fold" data-holds={holds.map((one) => pointerOf(one.at)).join(' ')} open={open || forced} onToggle={(event) => { if (!forced) setOpen(event.currentTarget.open) }}>
      <summary onClick={(event) => { if (forced) event.preventDefault() }}>{title}{customized && <span className="badge" data-tone="accent">{t('form.customized')}</span>}</summary>
      {rendered && children}
    </details>
  )
}
