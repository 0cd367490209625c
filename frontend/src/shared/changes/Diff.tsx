// Differences as a table of before and after. What is secret is never shown.
import { writeJSON } from '../../api/json'
import { isObject, parsePointer } from '../../api/pointer'
import { t } from '../../text'
import type { Field } from '../form/model'
import { veiled } from '../form/secrets'
import { fieldAt, valueText } from '../form/valueText'
import { ruleText, scheduleText } from '../jobs/words'
import { isBinding } from '../values/binding'
import { unsealed } from '../values/diff'

interface Props {
  changes: readonly { pointer: string; before?: unknown; after?: unknown }[]
  /** Pointers of what was typed in clear and must not be read over a shoulder. */
  secrets?: ReadonlySet<string>
  heads?: [string, string]
  /** Names the value at a pointer, for a definition's fields. */
  title?: (pointer: string) => string
  /** Shows values as the form with these fields does. */
  fields?: readonly Field[]
  /** Shortens the text of a value, after its secrets are masked. */
  shorten?: (text: string) => string
}

const none: ReadonlySet<string> = new Set()

export function DiffTable({ changes, secrets = none, heads = [t('diff.before'), t('diff.after')], title, fields = [], shorten = String }: Props) {
  const text = (pointer: string, value: unknown): string => shorten(show(veiled(pointer, value, secrets, '•••'), fieldAt(fields, parsePointer(pointer))))
  const isCron = (pointer: string): boolean => fieldAt(fields, parsePointer(pointer))?.name === 'cron'
  if (changes.length === 0) return <p className="quiet">{t('diff.none')}</p>
  return (
    <table className="diff">
      <thead>
        <tr><th style={{ width: '26%' }}>{t('diff.place')}</th><th>{heads[0]}</th><th>{heads[1]}</th></tr>
      </thead>
      <tbody>
        {changes.map((change) => (
          <tr key={change.pointer}>
            {title ? <td className="prose">{isCron(change.pointer) ? t('jobs.when') : title(change.pointer) || '/'}</td> : <td>{change.pointer.slice(1) || '/'}</td>}
            <td className={change.before === undefined ? 'quiet' : 'old'}>{text(change.pointer, change.before)}</td>
            <td className={change.after === undefined ? 'quiet' : 'new'}>{text(change.pointer, change.after)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}

/** A cron expression in the words of the schedule picker, if it is a common one. */
function cronText(field: Field, value: unknown): string | undefined {
  // A promotion has the fields of a schedule as one value.
  if (isObject(value) && !isBinding(value)) return ruleText(value) ?? (typeof value.cron === 'string' ? value.cron : undefined)
  const cron = value ?? field.default
  const words = typeof cron === 'string' ? scheduleText(cron) : undefined
  return words && value === undefined ? t('diff.default', { value: words }) : words
}

export function show(value: unknown, field?: Field): string {
  const schedule = field?.name === 'cron' ? cronText(field, value) : undefined
  const interval = field?.name === 'interval' && field.oneOf ? ruleText({ interval: value }) : undefined
  const asInForm = schedule ?? interval ?? valueText(field, value)
  if (asInForm !== undefined) return asInForm
  if (value === undefined) return t('diff.unset')
  if (typeof value === 'string') return value === '' ? '""' : value
  if (isBinding(value)) return `{var: ${unsealed(value.var) as string}}`
  return writeJSON(unsealed(value), 1)
}
