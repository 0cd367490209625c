import { createContext, useContext, useLayoutEffect } from 'react'
import { getAt, type Path } from '../../../api/pointer'
import type { Cluster, Definition, IntegrationGallery, IntegrationProblem, IntegrationSourceField } from '../../../api/types'
import { causeText } from '../../../shared/ui/Cause'
import { type Key, optionalText, t } from '../../../text'
import type { Draft } from './draft'

/** What all parts of the editor share. */
export interface Editing {
  cluster: Cluster
  id: string
  draft: Draft
  gallery: IntegrationGallery
  /** The cluster's connections and credentials. */
  existing: readonly Definition[]
  problems: readonly IntegrationProblem[]
  /** The fields that the selected part can use. */
  fields: readonly IntegrationSourceField[]
  /** Their values in the sample's first record, by label. */
  examples: ReadonlyMap<string, unknown>
  edit: (change: (draft: Draft) => Draft) => void
  /** Sets a value of the model; undefined removes it. */
  set: (at: Path, value: unknown) => void
  select: (part: string) => void
  /** Records that a control shows the problems at a location, until the returned function is called. */
  claim: (at: string) => () => void
}

export const EditingContext = createContext<Editing | undefined>(undefined)

export function useEditing(): Editing {
  const editing = useContext(EditingContext)
  if (!editing) throw new Error('a control is outside the integration editor')
  return editing
}

export const isWithin = (at: string, parent: string): boolean => at === parent || at.startsWith(`${parent}.`)

export function problemText({ code, args, message, cause }: IntegrationProblem): string {
  const key = `builder.problem.${code}`
  return causeText(cause) ?? (optionalText(key) === undefined ? message : t(key as Key, args))
}

const characters = new Map([[',', 'comma'], [';', 'semicolon'], ['\t', 'tab'], ['|', 'bar']])

/** The label of one of a setting's values. */
export const optionText = (group: string, value: string): string => optionalText(`builder.option.${group}.${characters.get(value) ?? value}`) ?? value

/** The errors at a location in the model. The caller must show them. */
export function useError(at: Path): string | undefined {
  const { problems, claim } = useEditing()
  const location = at.join('.')
  const error = problems.filter((one) => one.at === location && !one.warning).map(problemText).join(' ')
  useLayoutEffect(() => (error ? claim(location) : undefined), [claim, location, error])
  return error || undefined
}

/** A value of the model, and a function that changes it. */
export function useSetting<T>(at: Path): [T | undefined, (value: T | undefined) => void] {
  const { draft, set } = useEditing()
  return [(getAt(draft.model, at) ?? undefined) as T | undefined, (value) => set(at, value)]
}
