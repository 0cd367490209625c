import { type ReactNode, useState } from 'react'
import { t } from '../../text'
import { useForm } from './context'
import { hasFault, isCustomized, type Placed } from './layout'

/** Folded fields. The fold opens for a non-default value, and stays open during a search or while it has an error. */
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
  const forced = faulty || !!form.search
  return (
    <details className="fold fields-fold" open={open || forced} onToggle={(event) => { if (!forced) setOpen(event.currentTarget.open) }}>
      <summary onClick={(event) => { if (forced) event.preventDefault() }}>{title}{customized && <span className="badge" data-tone="accent">{t('form.customized')}</span>}</summary>
      {children}
    </details>
  )
}
