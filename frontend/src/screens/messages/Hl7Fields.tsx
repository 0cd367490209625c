// The segments and numbered fields of HL7 content, as the node has parsed them.
import type { HL7View } from '../../api/types'
import { t } from '../../text'

export function Hl7Fields({ view, title }: { view: HL7View; title: string }) {
  return (
    <div className="hl7" role="group" aria-label={title}>
      {view.segments.map((segment, position) => (
        <details key={position} open>
          <summary className="mono">{segment.name}</summary>
          <dl>{segment.values.map(({ path, text }) => <div key={path}><dt className="mono quiet">{path}</dt><dd>{text}</dd></div>)}</dl>
        </details>
      ))}
      {view.truncated && <p className="quiet small">{t('trace.hl7.truncated')}</p>}
    </div>
  )
}
