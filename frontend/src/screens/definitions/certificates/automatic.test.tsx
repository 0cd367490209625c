import { MantineProvider } from '@mantine/core'
import { QueryClient, QueryClientProvider } from '@tanstack/react-query'
import { act, type ReactNode, useState } from 'react'
import { createRoot } from 'react-dom/client'
import { afterEach, expect, it, vi } from 'vitest'
import { setAt } from '../../../api/pointer'
import type { Cluster, Renewal } from '../../../api/types'
import { type FormContext, FormParts } from '../../../shared/form/context'
import { Fields } from '../../../shared/form/Fields'
import { fieldsOf } from '../../../shared/form/model'
import { eventually } from '../../../testkit'
import RenewalStatus from './RenewalStatus'
import { useCertificateForm } from './useCertificateForm'

;(globalThis as Record<string, unknown>).IS_REACT_ACT_ENVIRONMENT = true

const ends: (() => void)[] = []
afterEach(() => {
  for (const end of ends.splice(0)) end()
  vi.unstubAllGlobals()
})

/** Returns the URLs of the POST requests. */
async function render(content: ReactNode, renewal?: Renewal): Promise<string[]> {
  const posts: string[] = []
  vi.stubGlobal('fetch', (url: string, init?: RequestInit) => {
    if (init?.method === 'POST') posts.push(url)
    const items = url.includes('/renewals') ? [renewal] : [{ name: 'n1', traffic: 'http://127.0.0.1:11223' }]
    return Promise.resolve(new Response(JSON.stringify({ items }), { headers: { 'Content-Type': 'application/json' } }))
  })
  const box = document.body.appendChild(document.createElement('div'))
  const root = createRoot(box)
  ends.push(() => act(() => root.unmount()), () => box.remove())
  await act(async () => root.render(<QueryClientProvider client={new QueryClient()}><MantineProvider env="test">{content}</MantineProvider></QueryClientProvider>))
  return posts
}

const settled = (check: () => void): Promise<unknown> => eventually(async () => {
  await act(() => Promise.resolve())
  check()
})

const click = (selector: string): Promise<void> => act(async () => document.querySelector<HTMLElement>(selector)?.click())

const fields = fieldsOf({
  properties: {
    enabled: { type: 'boolean', title: 'Enabled' }, certificate: { type: 'string', title: 'Certificate' }, key: { type: 'string', title: 'Key' },
    acme: { type: 'object', title: 'Automatic certificate', properties: {
      hosts: { type: 'array', title: 'Hosts', items: { type: 'string' } }, directory: { type: 'string', title: 'Directory URL' }, accept_terms: { type: 'boolean', title: 'Accept' },
      tls: { type: 'object', title: 'TLS', properties: { ca: { 'type': 'string', 'title': 'CA certificates', 'x-multiline': true } } },
    } },
  },
})

function Form({ start, faults = new Map() }: { start: unknown; faults?: FormContext['faults'] }): ReactNode {
  const [spec, setSpec] = useState(start)
  const form: FormContext = { spec, stored: start, faults, readOnly: false, names: () => [], change: (path, value) => setSpec((now: unknown) => setAt(now, path, value) ?? {}) }
  const shown = useCertificateForm('a', 'certificate', { fields, form })
  return <FormParts value={shown.form}>{shown.sourceChoice}<Fields fields={shown.fields} at={[]} /><output>{JSON.stringify(spec)}</output></FormParts>
}

it('replaces the upload with the hosts, and names the ports', async () => {
  await render(<Form start={{}} faults={new Map([['/key', [{ message: 'key is required', cause: { code: 'setting_required' } }]]])} />)
  expect(document.querySelector('[data-pointer="/key"]')).not.toBeNull()
  await click('input[value="automatic"]')
  expect(document.querySelector('[data-pointer="/key"]')).toBeNull()
  expect(document.querySelector('[data-pointer="/acme/hosts"]')?.textContent).toContain('Enter at least one host')
  await settled(() => expect(document.body.textContent).toMatch(/port 80 or 443 .* traffic port \(11223\)/))
})

it('shows the ACME settings only after the choice, with the terms and an upload for the CA', async () => {
  await render(<Form start={{}} />)
  expect(document.querySelector('.field')?.textContent).toContain('Source of the certificate')
  expect(document.body.textContent).not.toContain('Automatic certificate')
  await click('input[value="automatic"]')
  expect(document.querySelector('[data-pointer="/acme/accept_terms"] label')?.textContent).toBe('Accept *')
  expect(document.body.textContent).toContain('Read the terms of Let’s Encrypt')
  expect(document.querySelector('[data-pointer="/acme/tls/ca"] button')?.textContent).toBe('Upload CA files')
})

it('does not hide the ACME settings that an uploaded certificate has', async () => {
  await render(<Form start={{ acme: { directory: 'https://127.0.0.1:1/directory' } }} />)
  expect(document.body.textContent).toContain('Automatic certificate')
  expect(document.body.textContent).not.toContain('Let’s Encrypt')
})

it('stops ordering with an upload, and restores the settings when switched back', async () => {
  const start = { acme: { hosts: ['shop.example.com'] } }
  await render(<Form start={start} />)
  await click('input[value="upload"]')
  expect(document.querySelector('output')?.textContent).toBe('{}')
  await click('input[value="automatic"]')
  expect(document.querySelector('output')?.textContent).toBe(JSON.stringify(start))
})

const certificate = { hosts: ['shop.example.com'], issuer: 'Test CA', serial: '1', from: '2030-01-01T00:00:00Z', until: '2030-04-01T00:00:00Z' }
const cluster = { id: 'a', name: 'a', urls: [] as string[], role: 'admin', signed_in_as: 'ann' } as unknown as Cluster

it('names the address of an active certificate', async () => {
  await render(<RenewalStatus cluster={cluster} name="shop" />, { name: 'shop', hosts: certificate.hosts, directory: '', state: 'active', certificate })
  await settled(() => expect(document.body.textContent).toContain('https://shop.example.com:11223'))
})

it('explains a failure, and renews on request', async () => {
  const problem = { text: 'connection refused', cause: { code: 'acme_host_unreachable', params: { host: 'shop.example.com', port: '80' } } }
  const posts = await render(<RenewalStatus cluster={cluster} name="shop" />, { name: 'shop', hosts: certificate.hosts, directory: '', state: 'failed', certificate, problem })
  await settled(() => expect(document.querySelector('[role=alert]')?.textContent).toContain('cannot connect to shop.example.com on port 80'))
  expect(document.body.textContent).not.toMatch(/Nothing else|As soon as/)
  await click('button')
  await settled(() => expect(posts).toEqual([expect.stringContaining('/certificates/renewals/shop')]))
})
