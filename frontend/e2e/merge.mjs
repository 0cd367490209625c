// Promotes through the admin API, as a CI job does.

/** The body of POST /merge for everything that a site (sites.mjs) has. */
export async function mergeRequest(from) {
  const { source, definitions, packages } = await from.api('project')
  return {
    source,
    documents: definitions.map(({ kind, name, text }) => ({ name: `${kind}/${name}`, text })),
    packages: await Promise.all(packages.map(async (one) => ({ name: one.package, files: (await from.api(`services/${one.services[0]}/source?hash=${one.hash}`)).files }))),
  }
}

export const orders = (version) => `import { service } from '@signalbox/sdk'
export const accept = service({ name: 'orders.accept', handle: () => ({ version: '${version}' }) })
`
