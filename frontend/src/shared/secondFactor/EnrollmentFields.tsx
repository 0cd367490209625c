// The part of a form that sets up a second factor: QR code, key, recovery codes and the first code.
import { Button, Checkbox, TextInput } from '@mantine/core'
import type { Enrollment } from '../../api/types'
import { t } from '../../text'
import { copyText } from '../ui/copy'

interface Props {
  enrollment: Enrollment
  code: string
  error?: string | undefined
  onCode: (code: string) => void
}

export function EnrollmentFields({ enrollment, code, error, onCode }: Props) {
  const codes = enrollment.recovery_codes ?? []
  return (
    <>
      <div className="row" style={{ flexWrap: 'nowrap', gap: 'var(--sb-4)' }}>
        <QRCode rows={enrollment.qr ?? []} />
        <div>
          <p>{t('factor.scan')}</p>
          <strong>{t('factor.key')}</strong>
          <div className="mono" data-key>{enrollment.key.replaceAll(/(.{4})(?=.)/g, '$1 ')}</div>
        </div>
      </div>
      <div>
        <strong>{t('factor.codes')}</strong>
        <div className="quiet small">{t('factor.codes.help')}</div>
        <ul className="mono" aria-label={t('factor.codes')} style={{ columns: 2, listStyle: 'none', padding: 0 }}>{codes.map((one) => <li key={one}>{one}</li>)}</ul>
        <div className="row wrap">
          <Button variant="default" onClick={() => void copyText(codes.join('\n'))}>{t('factor.codes.copy')}</Button>
          <Checkbox key={enrollment.ticket} required label={t('factor.codes.saved')} />
        </div>
      </div>
      <TextInput required label={t('factor.first')} inputMode="numeric" autoComplete="one-time-code" value={code} error={error} onChange={(event) => onCode(event.currentTarget.value)} />
    </>
  )
}

/** Black on white in both themes, because not every scanner reads an inverted code. */
function QRCode({ rows }: { rows: string[] }) {
  const margin = 4
  const size = rows.length + 2 * margin
  const path = rows.flatMap((row, y) => [...row.matchAll(/1+/g)].map((run) => `M${run.index + margin} ${y + margin}h${run[0].length}v1h-${run[0].length}z`)).join('')
  return (
    <svg role="img" aria-label={t('factor.qr')} viewBox={`0 0 ${size} ${size}`} width={3 * size} height={3 * size} shapeRendering="crispEdges" style={{ flex: 'none' }}>
      <rect width={size} height={size} fill="white" />
      <path d={path} fill="black" />
    </svg>
  )
}
