import { t } from '../../text'
import { ServerText } from '../ui/Cause'

interface Props {
  of: readonly string[]
  /** Replaces the count in the heading. */
  title?: string
  /** Returns the title of the field that a warning concerns, if any. */
  fieldOf?: (warning: string) => string | undefined
}

/** All warnings of a plan. A long list scrolls, so that the buttons stay in view. */
export function Warnings({ of, title = t('check.warnings', { n: of.length }), fieldOf }: Props) {
  if (of.length === 0) return null
  return (
    <div className="box warn plan-warnings" role="alert">
      <strong>{title}</strong>
      <ul tabIndex={0} aria-label={title}>
        {[...new Set(of)].map((warning) => {
          const field = fieldOf?.(warning)
          return <li key={warning}>{field && <strong>{field}: </strong>}<ServerText text={warning} /></li>
        })}
      </ul>
    </div>
  )
}
