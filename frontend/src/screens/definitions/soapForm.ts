// Presents SOAP as a type of connection. The draft and the stored definition remain of type http.
import { useMemo, useState } from 'react'
import { getAt, type Path, setAt } from '../../api/pointer'
import { isSoap } from '../../shared/connections/wsdl'
import type { FormContext } from '../../shared/form/context'
import { helpOf } from '../../shared/form/labels'
import type { Field } from '../../shared/form/model'
import { t } from '../../text'

/** The SOAP section applies only to the new type, and every other field of HTTP to both. */
function withSoapType(field: Field): Field {
  const { name, options, when, typeHelp, fields } = field
  const both = (types: readonly string[]) => types.flatMap((type) => (type === 'http' ? ['http', 'soap'] : [type]))
  if (name === 'type' && options) return { ...field, options: both(options), labels: new Map(field.labels).set('soap', 'SOAP') }
  const help = name === 'url' ? t('soap.url.help') : helpOf(field, { type: 'http' })
  return {
    ...field,
    ...(when?.field === 'type' && { when: { ...when, in: name === 'soap' ? ['soap'] : both(when.in) } }),
    ...(typeHelp && { typeHelp: { ...typeHelp, variants: { ...typeHelp.variants, ...(help && { soap: help }) } } }),
    ...(name === 'soap' && fields && { fields: fields.map((one) => (['wsdl', 'imports', 'port'].includes(one.name) ? { ...one, summarized: true } : one)) }),
  }
}

const asSoap = (spec: unknown) => setAt(spec, ['type'], 'soap')

/** The fields and values that the form shows. Other kinds pass through unchanged. */
export function useSoapForm(kind: string, fields: Field[], form: FormContext): { fields: Field[]; form: FormContext; soap: boolean } {
  const applies = kind === 'outgoing' && fields.some((field) => field.name === 'soap')
  const shown = useMemo(() => (applies ? fields.map(withSoapType) : fields), [applies, fields])
  // The choice is not in the spec until a SOAP setting is.
  const [chosen, setChosen] = useState(() => getAt(form.stored, ['soap']) === undefined && getAt(form.spec, ['soap']) !== undefined)
  if (!applies) return { fields, form, soap: false }
  const soap = isSoap(form.spec) || (chosen && (getAt(form.spec, ['type']) ?? 'http') === 'http')
  const wasSoap = isSoap(form.stored)
  const change = (path: Path, value: unknown) => {
    if (path.length !== 1 || path[0] !== 'type') {
      if (path[0] === 'soap') setChosen(true)
      form.change(path, value)
      return
    }
    setChosen(value === 'soap')
    const storedType = getAt(form.stored, ['type'])
    form.change(path, value !== 'soap' ? value : storedType === undefined ? undefined : 'http')
    if (soap !== (value === 'soap')) form.change(['soap'], wasSoap === !soap ? getAt(form.stored, ['soap']) : undefined)
  }
  return { fields: shown, soap, form: { ...form, change, spec: soap ? asSoap(form.spec) : form.spec, stored: wasSoap ? asSoap(form.stored) : form.stored } }
}
