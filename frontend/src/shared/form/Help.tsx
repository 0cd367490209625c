import { useState } from 'react'
import { t } from '../../text'

const longText = 180

/** The description of a field. A long one is shortened until the user expands it. */
export function Help({ id, text }: { id: string; text: string }) {
  const [expanded, setExpanded] = useState(false)
  const long = text.length > longText
  return (
    <div className="help">
      <div id={id} lang="en" className={long && !expanded ? 'fields-clamped' : undefined}>{text}</div>
      {long && <button type="button" className="link" aria-expanded={expanded} aria-controls={id} onClick={() => setExpanded(!expanded)}>{t(expanded ? 'form.less' : 'form.more')}</button>}
    </div>
  )
}
