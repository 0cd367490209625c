import { Button } from '@mantine/core'
import { t } from '../../../text'
import { useEditing } from './context'
import { put } from './draft'
import { withFirstValue } from './firstValue'
import { pathLabel } from './paths'

/** Names the fields for which groups of the sample are rejected, each with the ways to accept those groups. */
export function DifferingFields() {
  const { draft: { model: { source, steps = [] }, preview, synced, version }, edit } = useEditing()
  const group = steps.findIndex((step) => step.group)
  const causes = (preview?.data?.rejected ?? []).map(({ cause }) => cause)
  const names = new Set(causes.map((cause) => (cause?.code === 'group_differs' ? cause.params?.field : undefined)))
  const computed = steps.slice(0, group).flatMap(({ name, compute, each }) => (compute && !each ? [`$${name}`] : []))
  const paths = [...(source.fields ?? []).map((one) => one.path), ...computed].filter((path) => names.has(pathLabel(path)))
  const groupBy = (path: string) => edit((now) => put(now, ['model', 'steps', group, 'group', 'by'], [...steps[group]?.group?.by ?? [], path]))
  if (group < 0) return null
  return paths.map((path) => (
    <div key={path} className="box warn builder-stack builder-wrap">
      <span>{t('builder.group.differs', { name: pathLabel(path) })}</span>
      <div className="row wrap">
        <Button variant="default" disabled={synced !== version} onClick={() => groupBy(path)}>{t('builder.group.differs.by')}</Button>
        <Button variant="default" disabled={synced !== version} onClick={() => edit((now) => withFirstValue(now, group, path))}>{t('builder.group.differs.first')}</Button>
      </div>
    </div>
  ))
}
