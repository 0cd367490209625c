// The settings of a target that replies to an HTTP request.
import { Select, TextInput } from '@mantine/core'
import { getAt, type Path } from '../../../api/pointer'
import type { IntegrationTarget } from '../../../api/types'
import { optionalText, t } from '../../../text'
import { Condition, newCondition } from './Condition'
import { useEditing, useError } from './context'
import { KindSelect, More, Text } from './controls'
import { put } from './draft'
import { Mapping } from './Mapping'
import { pathLabel } from './paths'
import { hasReplies, parametersOf } from './replies'

const statuses = [200, 201, 202, 204, 302, 400, 403, 404, 409, 410, 422, 503]

export function ReplySettings({ index, target }: { index: number; target: IntegrationTarget }) {
  const { draft: { model }, set } = useEditing()
  const at = ['targets', index]
  const choose = (kind: string) => set([...at, 'when'], kind === 'when' ? newCondition : undefined)
  return (
    <>
      <div className="builder-grid">
        <Status at={[...at, 'reply']} status={target.reply?.status ?? 200} />
        <KindSelect label="builder.reply.when" group="replyWhen" kinds={['rest', 'when']} value={target.when ? 'when' : 'rest'} onChange={choose} />
      </div>
      {target.when && <Condition at={[...at, 'when']} />}
      <More title={t('builder.example.title')} open={!!target.example}>
        <Text at={[...at, 'example']} label="builder.example" help="builder.example.document" rows={2} placeholder='{"id": "A-1", "state": "accepted"}' />
      </More>
      <Mapping index={index} target={target} />
      <p className="small quiet">{t('builder.reply.help')}</p>
      <More title={t('builder.reply.docs')}>
        <Text at={['doc']} label="builder.reply.doc" help="builder.reply.doc.help" />
        {model.source.fields?.map(({ path, doc = '' }, i) => (
          <TextInput key={path} label={t('builder.reply.fieldDoc', { name: pathLabel(path) })} value={doc} onChange={(event) => set(['source', 'fields', i, 'doc'], event.currentTarget.value || undefined)} />
        ))}
      </More>
      <More>
        <div className="builder-grid">
          <Text at={[...at, 'name']} label="builder.target.name" />
          <Text at={[...at, 'zone']} label="builder.target.zone" placeholder={model.source.zone} />
        </div>
      </More>
    </>
  )
}

function Status({ at, status }: { at: Path; status: number }) {
  const { set } = useEditing()
  const data = [...new Set([...statuses, status])].map((one) => ({ value: String(one), label: [one, optionalText(`builder.option.status.${one}`)].join(' ') }))
  return <Select label={t('builder.reply.status')} allowDeselect={false} error={useError([...at, 'status'])} data={data} value={String(status)} onChange={(next) => set(at, { status: Number(next) })} />
}

/** The parameters of the sample request. They are shown beside every part, because they select the reply. */
export function SampleParameters() {
  const { draft: { model, sample }, edit } = useEditing()
  const parameters = hasReplies(model) ? parametersOf(model) : []
  if (parameters.length === 0) return null
  return (
    <div className="builder-grid">
      {parameters.map(([kind, name]) => (
        <TextInput
          key={`${kind}.${name}`} label={t('builder.sample.parameter', { name })} placeholder={kind === 'params' ? '1' : ''} spellCheck={false}
          value={(getAt(sample?.meta, [kind, name]) ?? '') as string}
          onChange={({ currentTarget: { value } }) => edit((now) => put(now, ['sample', 'meta', kind, name], value || undefined))}
        />
      ))}
    </div>
  )
}
