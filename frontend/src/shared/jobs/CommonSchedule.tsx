import { NumberInput, Select } from '@mantine/core'
import { useState } from 'react'
import { t } from '../../text'
import { TimeInput } from '../ui/TimeInput'
import { type Choice, choiceOf, plainChoice, type Rule, ruleOf, ways } from './rules'
import { weekdayText } from './words'

/** Further choices, for which the caller shows the inputs. */
export interface Custom {
  options: { value: string; label: string }[]
  chosen: string | undefined
  onChoose: (value: string) => void
}

interface Props {
  spec: Record<string, unknown>
  /** Intervals are not offered. */
  cronOnly?: boolean
  /** For the caller's label. */
  id?: string
  custom?: Custom
  onRule: (rule: Rule) => void
}

/** Chooses one of the common schedules. */
export function CommonSchedule({ spec, cronOnly = false, id, custom, onRule }: Props) {
  const now = custom?.chosen === undefined ? choiceOf(spec) : undefined
  const put = (next: Partial<Choice>) => {
    const rule = ruleOf({ ...(choiceOf(spec) ?? plainChoice), ...next })
    if (rule) onRule(rule)
  }
  const offered = ways.filter((way) => !cronOnly || ruleOf({ ...plainChoice, way })?.cron !== undefined)
  const choose = (value: string | null) => {
    const way = offered.find((one) => one === value)
    if (way) put({ way })
    else if (value) custom?.onChoose(value)
  }
  const counted = now?.way === 'minutes' || now?.way === 'hours'
  return (
    <div className="row wrap bottom">
      <Select
        {...(id ? { id } : { 'aria-label': t('jobs.common') })} placeholder={t('jobs.common')} w={260} maxDropdownHeight={360} allowDeselect={false}
        data={[...offered.map((way) => ({ value: way, label: t(`jobs.way.${way}`) })), ...custom?.options ?? []]} value={custom?.chosen ?? now?.way ?? null} onChange={choose}
      />
      {now?.way === 'week' && <Select aria-label={t('jobs.weekday')} w={120} allowDeselect={false} data={weekdays()} value={String(now.day)} onChange={(day) => put({ day: Number(day) })} />}
      {now && !counted && <TimeInput w={80} aria-label={t('jobs.time')} value={now.time} onChange={(time) => put({ time })} />}
      {counted && <Count n={now.n} onCount={(n) => put({ n })} />}
    </div>
  )
}

/** A number that may be empty while it is typed. */
function Count({ n, onCount }: { n: number; onCount: (n: number) => void }) {
  const [empty, setEmpty] = useState(false)
  return <NumberInput aria-label={t('jobs.count')} w={80} min={1} max={9999} allowDecimal={false} value={empty ? '' : n} onChange={(next) => { setEmpty(next === ''); if (Number(next) > 0) onCount(Number(next)) }} />
}

const weekdays = () => [1, 2, 3, 4, 5, 6, 0].map((day) => ({ value: String(day), label: weekdayText(day) }))
