// Derives the columns of a SOAP target from the WSDL of its connection.
import { useDefinitions } from '../../../api/queries'
import type { WSDLField } from '../../../api/types'
import { hasWSDL, useWSDL } from '../../../shared/connections/wsdl'
import { plainSpec } from '../../../shared/values/binding'
import type { Draft } from './draft'
import { type Column, namesOf, type Path, type ValueType } from './model'

const lastName = (path: Path) => namesOf(path).findLast((name) => name !== '#text')

export function soapColumns(fields: readonly WSDLField[]): Column[] {
  return fields.map((field) => {
    const target = field.path as Path
    const type = field.type as ValueType
    const [required, groups] = [field.required === true, field.optional ?? []]
    const hasNamesake = fields.some((other) => other !== field && (other.optional?.length ?? 0) <= groups.length && lastName(other.path as Path) === lastName(target))
    return {
      target, type, quoted: type === 'text', declared: field.values?.join(' | ') ?? '',
      ...(groups.length === 0 ? { required, ...(required && { needed: true }) } : { required: false, groups, requiredInGroup: required, incidental: hasNamesake }),
    }
  })
}

/** The WSDL of a draft's SOAP connection; undefined for other targets. An example replaces its columns. */
export function useSoapTarget(cluster: string, { target, choices }: Draft) {
  const connection = useDefinitions(cluster, 'outgoing').data?.find((one) => one.name === choices.connection)
  const spec = target.kind === 'soap' ? plainSpec(connection) : undefined
  const described = target.kind === 'soap' && target.operation !== '' && target.example.trim() === ''
  const wsdl = useWSDL(cluster, spec)
  const request = useWSDL(cluster, described ? spec : undefined, described ? target.operation : '')
  return hasWSDL(spec) ? { wsdl, request: described ? request : undefined } : undefined
}
