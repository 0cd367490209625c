import { Checkbox, MultiSelect } from '@mantine/core'
import { t } from '../../../text'
import { useEditing, useError } from './context'
import { Choice, helpBelow, More, Text } from './controls'
import { businessKeys, isReport } from './defaults'
import { put } from './draft'
import { pathOptions } from './paths'

export function General() {
  const { draft: { model, analysis, opened }, fields, edit, set } = useEditing()
  const paths = Object.values(model.keys ?? {})
  const choose = (chosen: string[]) => edit((now) => put<typeof now>({ ...now, keysChosen: true }, ['model', 'keys'], businessKeys(chosen, model.keys)))
  return (
    <>
      <MultiSelect
        label={t('builder.track')} description={t('builder.track.help')} inputWrapperOrder={helpBelow} searchable limit={200} maxValues={16} error={useError(['keys'])}
        data={pathOptions([...fields.map((one) => one.path), ...paths])} value={paths} onChange={choose}
      />
      <Choice at={['on_invalid']} label="builder.invalid" group="invalid" values={isReport(model) ? ['fail', 'reject'] : ['reject', 'fail']} />
      <Checkbox
        label={t('builder.sample.store')} description={t('builder.sample.store.help')} disabled={!model.sample && !analysis?.records} checked={!!model.sample}
        onChange={(event) => set(['sample'], event.currentTarget.checked ? analysis?.records : undefined)}
      />
      <More>
        {!opened && <Text at={['name']} label="guide.name" />}
        <Text at={['service']} label="builder.service" placeholder={`${model.name}.run`} />
      </More>
    </>
  )
}
