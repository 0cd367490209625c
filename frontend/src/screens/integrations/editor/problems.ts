import type { IntegrationProblem } from '../../../api/types'
import { privateNetwork } from '../../../shared/connections/network'
import { t } from '../../../text'
import { allowError } from './allow'
import { typeOf } from './Connection'
import type { Draft } from './draft'
import { receiverProblems } from './Hl7Receiver'
import { withheldAt } from './stored'

/** The server's problems, and those of new HTTP connections, which are not part of the model. */
export function problemsOfDraft({ preview, analysis, model, definitions, restored, targets }: Draft): IntegrationProblem[] {
  const connections = model.targets.flatMap(({ connection }, i) => {
    const spec = definitions.find((one) => one.name === connection && typeOf(one) === 'http')?.spec as { url?: string; allow?: string[] } | undefined
    if (!spec) return []
    const network = privateNetwork(spec.url ?? '')
    const problem = (field: string, message: string) => [{ at: `targets.${i}.connection.${field}`, code: '', message }]
    if (!/^https?:\/\/[^\s/{}][^\s{}]*$/i.test(spec.url ?? '')) return problem('url', t('guide.error.url'))
    const error = allowError(spec.allow ?? [], network, 'builder.error.allow')
    return error ? problem('allow', error) : []
  })
  const missing = (restored ? withheldAt({ ...model, sample: '' }) : []).map((at) => ({ at, code: '', message: t('drafts.withheld') }))
  return [...missing, ...preview?.problems ?? [], ...analysis?.questions ?? [], ...targets.flatMap((part) => part.description?.questions ?? []), ...connections, ...receiverProblems({ model, definitions })]
}
