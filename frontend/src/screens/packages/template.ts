// The package to start from: the very files that "signalbox new" writes.
import type { Files } from '../../shared/packages/files'

export type PackageLanguage = 'typescript' | 'python'

const found = import.meta.glob<string>('../../../../node/cli/skeleton/{package,python,workflow}/*.tmpl', { query: '?raw', import: 'default', eager: true })

const places: Record<PackageLanguage, Record<string, string>> = {
  typescript: { 'package/hello.ts.tmpl': 'src/hello.ts', 'package/hello.test.ts.tmpl': 'src/hello.test.ts', 'package/signalbox.yaml.tmpl': 'signalbox.yaml' },
  python: { 'python/hello.py.tmpl': 'hello.py', 'python/test_hello.py.tmpl': 'test_hello.py', 'python/signalbox.yaml.tmpl': 'signalbox.yaml' },
}

const workflowPlaces: typeof places = {
  typescript: { 'workflow/fulfil.ts.tmpl': 'src/fulfil.ts', 'workflow/fulfil.test.ts.tmpl': 'src/fulfil.test.ts', 'workflow/signalbox.yaml.tmpl': 'signalbox.yaml' },
  python: { 'workflow/fulfil.py.tmpl': 'fulfil.py', 'workflow/test_fulfil.py.tmpl': 'test_fulfil.py', 'workflow/signalbox.yaml.tmpl': 'signalbox.yaml' },
}

export function template(name: string, language: PackageLanguage = 'typescript', kind = 'greeting'): Files {
  const files: Files = {}
  for (const [path, text] of Object.entries(found)) {
    const place = (kind === 'workflow' ? workflowPlaces : places)[language][path.split('/').slice(-2).join('/')]
    if (place) files[place] = { text: text.replaceAll('{{.Name}}', name) }
  }
  return files
}
