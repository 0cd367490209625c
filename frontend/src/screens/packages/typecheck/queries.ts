// What the editor asks the TypeScript language service. This code runs in the worker.
import ts from 'typescript-service'
import type { Completion, CompletionList, Diagnostic } from '../../../shared/code/types'
import { Project, root } from './project'

export interface Source {
  /** The text files of the package, by path. */
  texts: Record<string, string>
  /** Whether the package has npm dependencies, which are stored without their types. */
  npm: boolean
}

export interface Position extends Source {
  path: string
  offset: number
}

export type TypeProblem = Diagnostic & { file: string }

const maxProblems = 200

const project = new Project()
const { service } = project

const triggers = ['.', '"', "'", '/'] as const

const kinds: Record<string, Completion['type']> = {
  class: 'class', const: 'constant', enum: 'enum', function: 'function', interface: 'interface', keyword: 'keyword', method: 'method', property: 'property', string: 'text', type: 'type',
}

export const queries = {
  /** Syntax errors are omitted, because the cluster's compiler reports them. */
  problems({ texts, npm }: Source): TypeProblem[] {
    project.update(texts)
    const testsLast = project.scripts().sort((a, b) => Number(a.includes('.test.')) - Number(b.includes('.test.')))
    return testsLast.flatMap((name) => service.getSemanticDiagnostics(name)).filter((one) => !(npm && lacksNpmTypes(one))).slice(0, maxProblems).flatMap(problemOf)
  },

  completions({ texts, path, offset, explicit }: Position & { explicit: boolean }): CompletionList | null {
    project.update(texts)
    // With the character, the service can tell an opening quote from a closing one, and a path from a division.
    const trigger = explicit ? undefined : triggers.find((one) => one === texts[path]?.[offset - 1])
    const found = service.getCompletionsAtPosition(root + path, offset, trigger && { triggerCharacter: trigger })
    const entries = found?.entries.filter((one) => one.kind !== ts.ScriptElementKind.warning) ?? []
    if (entries.length === 0) return null
    const ranks = [...new Set(entries.map((one) => one.sortText))].sort()
    const word = /[\p{ID_Continue}$]*$/u.exec((texts[path] ?? '').slice(Math.max(0, offset - 200), offset))?.[0] ?? ''
    return {
      from: entries[0]?.replacementSpan?.start ?? offset - word.length,
      options: entries.map((one) => ({ label: one.name, type: kinds[one.kind] ?? 'variable', boost: -Math.min(ranks.indexOf(one.sortText), 99) })),
    }
  },

  /** The signature and documentation of one completion. */
  details({ texts, path, offset, label }: Position & { label: string }): string | undefined {
    project.update(texts)
    return describe(service.getCompletionEntryDetails(root + path, offset, label, undefined, undefined, undefined, undefined))
  },

  hover({ texts, path, offset }: Position): string | undefined {
    project.update(texts)
    return describe(service.getQuickInfoAtPosition(root + path, offset))
  },
}

export type Queries = typeof queries

function describe(found: Pick<ts.QuickInfo, 'displayParts' | 'documentation'> | undefined): string | undefined {
  return found && [found.displayParts, found.documentation].map((parts) => ts.displayPartsToString(parts)).filter(Boolean).join('\n\n')
}

const moduleNotFound = 2307
const implicitAny = [7006, 7019, 7031]

/** Whether an error can result from an untyped dependency: its import, or the parameters of a callback. */
function lacksNpmTypes({ code, file, start = 0 }: ts.Diagnostic): boolean {
  return implicitAny.includes(code) || (code === moduleNotFound && file?.text[start + 1] !== '.')
}

function problemOf({ file, start = 0, length = 0, messageText }: ts.Diagnostic): TypeProblem[] {
  if (!file) return []
  const [line, column] = placeOf(file, start)
  const [endLine, endColumn] = placeOf(file, start + length)
  return [{ file: file.fileName.slice(root.length), line, column, endLine, endColumn, severity: 'warning', message: ts.flattenDiagnosticMessageText(messageText, '\n') }]
}

/** Counts from 1, and columns in characters instead of UTF-16 units. */
function placeOf(file: ts.SourceFile, offset: number): [number, number] {
  const { line, character } = file.getLineAndCharacterOfPosition(offset)
  return [line + 1, Array.from(file.text.slice(offset - character, offset)).length + 1]
}
