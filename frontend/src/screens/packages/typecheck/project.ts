// A package and the SDK as an in-memory TypeScript project.
import ts from 'typescript-service'
import { sdkFiles } from './sdk'

/** Package files are below this folder, so that no file name can replace a file of the SDK. */
export const root = '/package/'

/** The options of a package from `signalbox new`. Like the cluster, the editor ignores tsconfig.json. */
const options: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2023, module: ts.ModuleKind.ESNext, moduleResolution: ts.ModuleResolutionKind.Bundler, moduleDetection: ts.ModuleDetectionKind.Force,
  noLib: true, types: [], strict: true, noEmit: true, skipLibCheck: true, allowJs: true, allowImportingTsExtensions: true, resolveJsonModule: true,
  paths: { '@signalbox/sdk': ['/sdk/index.ts'], '@signalbox/sdk/integration': ['/sdk/integration.ts'], '@signalbox/sdk/test': ['/sdk/test.ts'] },
}

/** Files that are imported as a string; the same as engine.TextExtensions. */
const textExtensions = ['txt', 'xml', 'xsd', 'xsl', 'csv', 'html', 'sql', 'md', 'tmpl', 'yaml', 'yml', 'graphql']

const builtIn: [string, string][] = [
  ...Object.entries(sdkFiles).map(([path, text]): [string, string] => ['/sdk/' + path, text]),
  ['/sdk/text.d.ts', textExtensions.map((one) => `declare module "*.${one}" { const text: string; export default text }`).join('\n')],
]

export class Project {
  private files = new Map<string, { text: string; version: number }>()
  private version = 0

  // model.d.ts precedes text.d.ts, because the first pattern that matches integration.yaml applies.
  readonly service = ts.createLanguageService({
    getCompilationSettings: () => options,
    getScriptFileNames: () => ['/sdk/lib.d.ts', '/sdk/model.d.ts', '/sdk/text.d.ts', ...this.scripts()],
    getScriptVersion: (name) => String(this.files.get(name)?.version),
    getScriptSnapshot: (name) => {
      const file = this.files.get(name)
      return file && ts.ScriptSnapshot.fromString(file.text)
    },
    getCurrentDirectory: () => root,
    getDefaultLibFileName: () => '/sdk/lib.d.ts',
    useCaseSensitiveFileNames: () => true,
    fileExists: (name) => this.files.has(name),
    readFile: (name) => this.files.get(name)?.text,
    readDirectory: (folder, extensions) => this.below(folder).filter((name) => !name.includes('/') && (extensions?.some((one) => name.endsWith(one)) ?? true)),
    getDirectories: (folder) => [...new Set(this.below(folder).filter((name) => name.includes('/')).map((name) => name.slice(0, name.indexOf('/'))))],
    directoryExists: (folder) => this.below(folder).length > 0,
  })

  /** Replaces the package. Unchanged files are not parsed again. */
  update(texts: Record<string, string>): void {
    const all = [...builtIn, ...Object.entries(texts).map(([path, text]): [string, string] => [root + path, text])]
    this.files = new Map(all.map(([name, text]) => {
      const known = this.files.get(name)
      return [name, known?.text === text ? known : { text, version: ++this.version }]
    }))
  }

  /** The full names of the package's TypeScript and JavaScript files. */
  scripts(): string[] {
    return [...this.files.keys()].filter((name) => name.startsWith(root) && /\.m?[tj]s$/.test(name))
  }

  private below(folder: string): string[] {
    const prefix = folder.replace(/\/?$/, '/')
    return [...this.files.keys()].filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length))
  }
}
