// Reads the generated file that contains a package's npm dependencies.
import * as z from 'zod/mini'

const shape = z.object({
  packages: z.array(z.object({ name: z.string(), version: z.string(), license: z.optional(z.string()) })),
  imports: z.record(z.string(), z.string()),
})

/** The bundled packages and the import paths that resolve to them; undefined if the file is damaged. */
export function bundledOf(text: string): z.infer<typeof shape> | undefined {
  try {
    return shape.parse(JSON.parse(text))
  } catch {
    return undefined
  }
}

/** One line per package and import path, to compare versions by. */
export function summaryOf(text: string): string {
  const { packages = [], imports = {} } = bundledOf(text) ?? {}
  return [...packages.map((one) => `${one.name} ${one.version}\n`), ...Object.keys(imports).map((path) => `import "${path}"\n`)].join('')
}
