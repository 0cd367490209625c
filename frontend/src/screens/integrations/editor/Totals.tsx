import { X } from 'lucide-react'
import type { Path } from '../../../api/pointer'
import type { IntegrationTotal } from '../../../api/types'
import { t } from '../../../text'
import { AddedName } from './AddedName'
import { useEditing, useSetting } from './context'
import { AddButton, Choice, FieldSelect, IconButton } from './controls'
import { freeName } from './draft'

/** Edits the totals of groups. `each` is the list that has those, unless they are the records. */
export function Totals({ at, each }: { at: Path; each?: string }) {
  const { set } = useEditing()
  const [totals = []] = useSetting<IntegrationTotal[]>(at)
  return (
    <>
      {totals.map((one, i) => (
        <div key={i} className="builder-line" role="group" aria-label={t('builder.total')}>
          <div className="builder-grid builder-narrow">
            <Choice at={[...at, i, 'op']} label="builder.total" group="total" values={['sum', 'count', 'min', 'max', 'first']} onChange={(op) => set([...at, i], op === 'count' ? { name: one.name, op } : { ...one, op })} />
            {one.op !== 'count' && <FieldSelect at={[...at, i, 'from']} label="builder.field" />}
            <AddedName each={each} at={[...at, i, 'name']} label="guide.name" />
          </div>
          <IconButton icon={X} label={t('builder.removeNamed', { name: one.name })} onClick={() => set([...at, i], undefined)} />
        </div>
      ))}
      <AddButton label="builder.total.add" onClick={() => set([...at, totals.length], { name: freeName('total', (name) => totals.some((one) => one.name === name), ''), op: 'sum' })} />
    </>
  )
}
