// Lets the user deselect dependencies and choose single fields.
import { Checkbox } from '@mantine/core'
import { useState } from 'react'
import { t } from '../../text'
import { show } from '../changes/Diff'
import type { AnswerProps } from './Needs'

const brief = (value: unknown) => {
  const text = show(value)
  return text.length > 200 ? `${text.slice(0, 200)}…` : text
}

export function Selection({ plan, answers, onChange }: AnswerProps) {
  const [open, setOpen] = useState(false)
  const optional = plan.dependencies.filter((one) => one.optional)
  if (optional.length + plan.fields.length === 0) return null
  const box = (id: string, selected: boolean) => ({
    checked: answers.selected[id] ?? selected,
    onChange: (event: { currentTarget: { checked: boolean } }) => onChange({ ...answers, selected: { ...answers.selected, [id]: event.currentTarget.checked } }),
  })
  return (
    <details className="entry" open={open} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary><strong>{t('promotion.select')}</strong></summary>
      {open && (
        <div>
          {optional.map(({ key, usedBy, selected }) => <Checkbox key={key} mb="xs" label={key} description={t('promotion.usedBy', { key: usedBy })} {...box(key, selected)} />)}
          {plan.fields.length > 0 && (
            <table className="diff">
              <thead><tr><th>{t('diff.place')}</th><th>{plan.to.name}</th><th>{plan.from.name}</th></tr></thead>
              <tbody>
                {plan.fields.map(({ id, key, pointer, before, after, selected }) => (
                  <tr key={id}>
                    <td><Checkbox label={`${key} ${pointer}`} {...box(id, selected)} /></td>
                    <td className={selected && before !== undefined ? 'old' : ''}>{brief(before)}</td>
                    <td className={selected && after !== undefined ? 'new' : 'quiet'}>{brief(after)}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          )}
        </div>
      )}
    </details>
  )
}
