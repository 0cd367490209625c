import { Select } from '@mantine/core'
import type { Path } from '../../../api/pointer'
import type { IntegrationList } from '../../../api/types'
import { t } from '../../../text'
import { Condition, newCondition } from './Condition'
import { useEditing, useError } from './context'
import { AddButton, Choice, Choices, KindSelect, More, useFieldPicker } from './controls'
import { put } from './draft'
import { listsOf, pathOptions } from './paths'
import { SortSettings } from './Sort'
import { Totals } from './Totals'
import { WithFields } from './WithFields'

/** The step that selects, sorts, groups and picks the elements of a list. */
export function ListSettings({ at, list }: { at: Path; list: IntegrationList }) {
  const { draft: { model, preview }, fields: known, set } = useEditing()
  const { from, where, sort, by, totals, pick, on_missing } = list
  const { name = '', each } = model.steps?.[Number(at[1])] ?? {}
  const { renderOption } = useFieldPicker()
  const repetitions = preview?.stages[Number(at[1])]?.repetitions ?? []
  const lists = pathOptions([...listsOf([...known, ...repetitions]), from])
  const inside = from.endsWith('[]') ? from : `${from}[]`
  const fields = [...[...known, ...repetitions].filter(({ path }) => path.startsWith(inside)), ...known.filter(({ path }) => !path.startsWith(inside))]
  const choose = (next: string) => set(at, { from, where, by, totals, ...(next !== 'only' && { sort }), ...(next !== 'all' && { pick: next, on_missing }) })
  return (
    <>
      <div className="builder-grid">
        <Select
          label={t('builder.list')} placeholder={t('builder.choose')} searchable allowDeselect={false} error={useError([...at, 'from'])} data={lists} renderOption={renderOption} value={from || null}
          onChange={(next) => next && next !== from && set(at, { from: next, where: where && newCondition, totals: totals?.map((total) => put(total, ['from'], undefined)), pick, on_missing })}
        />
        <KindSelect label="builder.list.pick" group="pick" kinds={['all', 'only', 'first', 'last']} value={pick ?? 'all'} onChange={choose} />
        {pick && <Choice at={[...at, 'on_missing']} label="builder.lookup.missing" group="outcome" values={['reject', 'skip', 'empty']} />}
      </div>
      {lists.length === 0 && <p className="small quiet">{t('builder.list.none')}</p>}
      {from && (
        <WithFields fields={fields}>
          {where && <Condition key={from} at={[...at, 'where']} onClear={() => set([...at, 'where'], undefined)} />}
          {!where && <AddButton label="builder.list.where" onClick={() => set([...at, 'where'], newCondition)} />}
          {(pick !== 'only' || sort) && <SortSettings at={[...at, 'sort']} list={inside} />}
          <More title={t('builder.list.group')} open={!!(by?.length || totals?.length)}>
            <Choices at={[...at, 'by']} label="builder.group.by" help="builder.list.group.help" options={pathOptions(fields.map((one) => one.path).filter((path) => path.startsWith(inside) && !path.includes('[]', inside.length)))} />
            <Totals at={[...at, 'totals']} each={`${each ? `${each}.` : ''}$${name}${pick ? '' : '[]'}`} />
          </More>
        </WithFields>
      )}
    </>
  )
}
