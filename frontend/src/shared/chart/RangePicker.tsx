import { Button } from '@mantine/core'
import { ZoomOut } from 'lucide-react'
import { t } from '../../text'
import type { Range } from '../list/range'
import { RangeField } from '../list/RangeField'
import './chart.css'
import { zoomedOut } from './range'

/** The controls of a page's time range; see usePageRange. */
export function RangePicker({ range, onRange }: { range: Range; onRange: (next: Range) => void }) {
  return (
    <div className="chart-range">
      <RangeField range={range} onChange={onRange} />
      <Button variant="default" leftSection={<ZoomOut size={14} aria-hidden />} onClick={() => onRange(zoomedOut(range))}>{t('chart.zoomOut')}</Button>
    </div>
  )
}
