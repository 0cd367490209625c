// The WSDL of a SOAP connection, as a node reads it.
import { useQuery } from '@tanstack/react-query'
import * as api from '../../api/operations'
import { getAt, isObject } from '../../api/pointer'
import type { DescribeWSDLRequest } from '../../api/types'
import { useSettled } from '../ui/useSettled'

export const hasWSDL = (spec: unknown): boolean => !!getAt(spec, ['soap', 'wsdl'])

/** Opens the form of a new connection with SOAP as its type. */
export const soapPreset = JSON.stringify({ name: '', spec: { soap: { version: 'auto' } } })

const defaults: Record<string, unknown> = { version: 'auto', username_token: 'none' }

/** A SOAP connection is stored as an HTTP connection with a soap setting that is not the default. */
export function isSoap(spec: unknown): boolean {
  const soap = getAt(spec, ['soap'])
  return (getAt(spec, ['type']) ?? 'http') === 'http' && isObject(soap)
    && Object.entries(soap).some(([name, value]) => !!value && value !== defaults[name] && !(Array.isArray(value) && value.length === 0))
}

export const describeWSDL = (cluster: string, body: DescribeWSDLRequest, signal?: AbortSignal) =>
  api.describeWSDL(cluster, { body }, { signal })

/** Describes the WSDL of a spec, and the request of one operation. It waits while the user types. */
export function useWSDL(cluster: string, spec: unknown, operation = '') {
  const text = (name: string) => [getAt(spec, ['soap', name])].find((value) => typeof value === 'string')
  const request = text('wsdl') ? JSON.stringify({ wsdl: text('wsdl'), imports: getAt(spec, ['soap', 'imports']), port: text('port'), version: text('version'), operation }) : undefined
  const settled = useSettled(request, 200)
  return useQuery({
    queryKey: ['wsdl', cluster, request], enabled: request !== undefined && request === settled, retry: false, gcTime: 0, staleTime: Infinity,
    queryFn: ({ signal }) => describeWSDL(cluster, JSON.parse(request ?? '{}') as DescribeWSDLRequest, signal),
  })
}
