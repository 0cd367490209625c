import { X } from 'lucide-react'
import type { Path } from '../../../api/pointer'
import { t } from '../../../text'
import { useEditing, useSetting } from './context'
import { AddButton, Check, Choice, FieldSelect, IconButton, valueTypes } from './controls'
import { WithFields } from './WithFields'

/** Edits the order of a list, such as `lines[]`. The fields in scope must include those of its elements. */
export function SortSettings({ at, list }: { at: Path; list: string }) {
  const { draft: { preview }, fields, set } = useEditing()
  const [entries = []] = useSetting<{ descending?: boolean }[]>(at)
  // The proposal orders numbers in quotes as numbers.
  const choose = (i: number, field: string) => set([...at, i], { ...entries[i], field, type: preview?.conditions?.[field]?.type })
  return (
    <WithFields fields={fields.filter(({ path }) => path.startsWith(list) && !path.includes('[]', list.length))}>
      {entries.map((_, i) => (
        <div key={i} className="builder-stack" role="group" aria-label={t('builder.sort')}>
          <div className="builder-line">
            <div className="builder-grid builder-narrow">
              <FieldSelect at={[...at, i, 'field']} label={i === 0 ? 'builder.sort.by' : 'builder.sort.then'} onChange={(field) => choose(i, field)} />
              <Choice at={[...at, i, 'type']} label="builder.condition.type" group="type" values={valueTypes.slice(0, -1)} placeholder={t('builder.read.same')} />
            </div>
            <IconButton icon={X} label={t('builder.sort.remove')} onClick={() => set(at, entries.length > 1 ? entries.toSpliced(i, 1) : undefined)} />
          </div>
          <Check at={[...at, i, 'descending']} label="builder.sort.descending" />
        </div>
      ))}
      <AddButton label={entries.length === 0 ? 'builder.sort.add' : 'builder.sort.more'} onClick={() => set(at, [...entries, { field: '' }])} />
    </WithFields>
  )
}
