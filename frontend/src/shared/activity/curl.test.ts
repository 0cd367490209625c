import { expect, it, onTestFinished, vi } from 'vitest'
import type { Node } from '../../api/types'
import { trafficURLs } from './address'
import { type ChannelSpec, curlOf, type SecuritySpec, withParams } from './curl'
import { exampleOf } from './example'

const object = (properties: Record<string, unknown>) => ({ type: 'object', properties, required: Object.keys(properties) })
const order = object({ id: { type: 'integer', minimum: 7 }, note: { const: 'a&b\'s' } })
const curl = (channel: ChannelSpec, input?: unknown, security?: SecuritySpec) => curlOf('http://h', { path: '/o', ...channel }, input, security).command.replaceAll(' \\\n  ', ' ')

it.each<[ChannelSpec, unknown, string]>([
  [{}, undefined, 'curl http://h/o'],
  [{ path: '/ä b/{id}/{rest...}' }, order, 'curl \'http://h/%C3%A4%20b/7/1?note=a%26b\'\\\'\'s\''],
  [{ method: 'POST', path: '/o/{id}', params: 'separate' }, object({ id: { type: 'integer' } }), 'curl -X POST http://h/o/1 -H \'Content-Type: application/json\' --data-raw \'{"id":1}\''],
  [{}, object({ a: object({}) }), 'curl -X GET http://h/o -H \'Content-Type: application/json\' --data-raw \'{"a":{}}\''],
  [{ method: 'ANY', body: 'xml' }, object({ a: object({ b: { const: '<' } }) }), 'curl -X POST http://h/o -H \'Content-Type: application/xml\' --data-raw \'<a><b>&lt;</b></a>\''],
  [
    { method: 'POST', body: 'xml' }, object({ 'g:a': object({ '@id': { const: '"' }, '#text': { const: 'x' } }) }),
    'curl -X POST http://h/o -H \'Content-Type: application/xml\' --data-raw \'<g:a id="&quot;" xmlns:g="urn:example:g">x</g:a>\'',
  ],
  [
    { method: 'POST', body: 'xml', xml: { namespaces: { g: 'urn:g', _: 'urn:d' } } }, object({ 'g:a': object({ 'g:b': { const: 'x' } }) }),
    'curl -X POST http://h/o -H \'Content-Type: application/xml\' --data-raw \'<g:a xmlns:g="urn:g" xmlns="urn:d"><g:b>x</g:b></g:a>\'',
  ],
  [{ method: 'PUT', body: 'csv' }, { type: 'array', items: object({ a: { const: 'x,y' } }) }, 'curl -X PUT http://h/o -H \'Content-Type: text/csv\' --data-raw \'a\n"x,y"\''],
  [{ method: 'POST', body: 'blob' }, undefined, 'curl -X POST http://h/o -H \'Content-Type: application/octet-stream\' --data-binary "@$FILE"'],
  [{ method: 'POST', multipart: true }, object({ a: { const: '@x' }, b: object({ $blob: {} }) }), 'curl -X POST http://h/o --form-string a=@x -F "b=@$FILE"'],
])('builds the request for %j', (channel, input, want) => expect(curl(channel, input)).toBe(want))

it('marks a body as incomplete if the service has no input schema', () => {
  const incomplete = (channel: ChannelSpec, input?: unknown) => curlOf('http://h', channel, input).incomplete
  expect([incomplete({ method: 'POST' }), incomplete({ method: 'POST' }, order), incomplete({}), incomplete({ method: 'POST', body: 'blob' })]).toEqual([true, false, false, false])
})

it('quotes the text before a credential', () => {
  expect(curl({}, undefined, { type: 'apikey' })).toBe('curl http://h/o -H "X-API-Key: $API_KEY"')
  expect(curl({}, undefined, { username: '$(id)' })).toBe('curl http://h/o -u \'$(id):\'"$PASSWORD"')
})

it.each(['^[A-Z]{3}$', '^-?(0|[1-9]\\d{0,23})(\\.\\d+)?$', '^(?:ORD|INV)-\\d{4}\\.[^a-z][x-z]+$'])('builds an example that matches %s', (pattern) => {
  expect(exampleOf({ type: 'string', pattern })).toMatch(new RegExp(pattern))
})

it('bounds the example of a recursive schema', () => {
  const recursive = object(Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`p${i}`, { $ref: '#' }])))
  expect(JSON.stringify(exampleOf(recursive)).length).toBeLessThan(10_000)
})

it('prefers a certified name, then the floating address, then a node in rotation', () => {
  const node = (host: string, rotation: string) => ({ traffic: `https://${host}:8443`, state: 'up', rotation }) as Node
  expect(trafficURLs([node('a', 'draining'), node('b', 'online')], { certified: ['*.example', 'api.example'], floating: 'fd00::1', admin: 'https://b:1' }))
    .toEqual(['https://api.example:8443', 'https://[fd00::1]:8443', 'https://b:8443', 'https://a:8443'])
})

it('calls curl.exe in one line on Windows', () => {
  const agent = vi.spyOn(navigator, 'userAgent', 'get').mockReturnValue('Windows NT 10.0')
  onTestFinished(() => agent.mockRestore())
  expect(curlOf('http://h', { path: '/o' }, undefined, { username: 'a$b' }).command).toBe('curl.exe http://h/o -u "a`$b:$PASSWORD"')
})

it('a signed channel takes no input from its URL, unless it is set to merge', () => {
  const security = [{ type: 'basic' }, { type: 'hmac' }]
  expect(withParams({}, security).params).toBe('separate')
  expect(withParams({ params: 'merge' }, security).params).toBe('merge')
  expect(withParams({}, [{ type: 'basic' }]).params).toBeUndefined()
})
