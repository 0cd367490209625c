import { NumberInput, Select } from '@mantine/core'
import { useState } from 'react'
import { t, timeAs } from '../../text'
import { TimeInput } from '../ui/TimeInput'
import { type Choice, choiceOf, plainChoice, type Rule, ruleOf, ways } from './rules'

/** Chooses one of the common schedules. With `cronOnly`, intervals are not offered. */
export function CommonSchedule({ spec, cronOnly = false, onRule }: { spec: Record<string, unknown>; cronOnly?: boolean; onRule: (rule: Rule) => void }) {
  const now = choiceOf(spec)
  const put = (next: Partial<Choice>) => {
    const rule = ruleOf({ ...(now ?? plainChoice), ...next })
    if (rule) onRule(rule)
  }
  const offered = ways.filter((way) => !cronOnly || ruleOf({ ...plainChoice, way })?.cron !== undefined)
  const counted = now?.way === 'minutes' || now?.way === 'hours'
  return (
    <div className="row wrap bottom">
      <Select
        aria-label={t('jobs.common')} placeholder={t('jobs.common')} w={220} allowDeselect={false} data={offered.map((way) => ({ value: way, label: t(`jobs.way.${way}`) }))}
        value={now?.way ?? null} onChange={(way) => { if (way) put({ way }) }}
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

/** Sunday, the 3rd of January 2027, and the six days after it. */
const weekdays = () => [1, 2, 3, 4, 5, 6, 0].map((day) => ({ value: String(day), label: timeAs(Date.UTC(2027, 0, 3 + day, 12), { weekday: 'long', timeZone: 'UTC' }) }))
