// The field of a filter that says from when to when.
import { Select } from '@mantine/core'
import { t } from '../../text'
import { TimeInput } from '../ui/TimeInput'
import { instantOf, lengthOf, type Range, wallOf } from './range'

const lengths = ['15m', '1h', '24h', '7d', '30d', '365d'] as const

interface Props {
  range: Range
  /** Offered as well: no bound at all. */
  open?: boolean
  /** Meant when the range says nothing and must have bounds. */
  usual?: string
  onChange: (range: Range) => void
}

export function RangeField({ range, open = false, usual = '', onChange }: Props) {
  const own = lengthOf(range.last) === undefined && !!(range.from || range.to)
  const last = range.last ?? usual
  const known = lengths.some((one) => one === last) || last === ''
  const choose = (next: string | null) => onChange(next === 'own' ? { from: new Date(Math.floor(Date.now() / 60_000 - 60) * 60_000).toISOString() } : next ? { last: next } : {})
  return (
    <>
      <Select
        label={t('range.title')} w={134} allowDeselect={false} value={own ? 'own' : last} onChange={choose}
        data={[...(open ? [{ value: '', label: t('range.any') }] : []), ...lengths.map((one) => ({ value: one, label: t(`range.${one}`) })), ...(known ? [] : [{ value: last, label: last }]), { value: 'own', label: t('range.own') }]}
      />
      {own && <Instant label={t('filter.from')} at={range.from} onChange={(from) => onChange({ from, to: range.to })} />}
      {own && <Instant label={t('filter.to')} at={range.to} onChange={(to) => onChange({ from: range.from, to })} />}
    </>
  )
}

/** Counts when it is left or Enter is pressed: half a date is none. */
function Instant({ label, at, onChange }: { label: string; at: string | undefined; onChange: (at: string | undefined) => void }) {
  return <TimeInput key={at} withDate w={160} label={label} value={wallOf(at)} onCommit={(wall) => onChange(instantOf(wall))} />
}
