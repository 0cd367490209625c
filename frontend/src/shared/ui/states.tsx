// The states that every screen has: loading, nothing there, refused or failed.
import { Button, Loader } from '@mantine/core'
import type { UseQueryResult } from '@tanstack/react-query'
import type { LucideIcon } from 'lucide-react'
import { type ReactNode, useEffect, useState } from 'react'
import { isOutcomeUnknown } from '../../api/action'
import { problemOf } from '../../api/http'
import { type Fault, type Problem, Text } from '../../api/types'
import { t } from '../../text'
import { causeText, Explained, ServerText } from './Cause'
import { Cid } from './Cid'
import { faultSentence } from './faults'
import { pointerLabel, readable } from './readable'
import { StaleNotice } from './StaleNotice'

/** Shown only after a moment, so that a fast answer does not flicker. */
export function Loading() {
  const [late, setLate] = useState(false)
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), 250)
    return () => clearTimeout(timer)
  }, [])
  return (
    <div className="blank" role="status" aria-live="polite">
      {late && <Loader size="sm" type="dots" />}
      <span className="sr">{t('state.loading')}</span>
    </div>
  )
}

/** An empty state: what is missing, one sentence of help and, as children, the button for the next step. */
export function Blank({ title, help, icon: Icon, children }: { title: string; help?: ReactNode; icon?: LucideIcon; children?: ReactNode }) {
  return (
    <div className="blank">
      {Icon && <span className="blank-icon"><Icon size={20} aria-hidden /></span>}
      <h2>{title}</h2>
      {help && <p className="quiet">{help}</p>}
      {children}
    </div>
  )
}

interface FailedProps {
  error: unknown
  retry?: () => void
  /** Adapts the server's sentences to the screen. */
  reword?: (text: string) => string
  /** Pointers of the fields that show their own validation errors. */
  placed?: readonly string[]
}

/** What failed, why, what to try, and the id under which the log has it. */
export function Failed({ error, retry, reword = readable, placed = [] }: FailedProps) {
  const problem = problemOf(error)
  if (lacksRoute(problem)) return <div className="box warn" role="alert"><strong>{t('state.older')}</strong><div className="remedy">{t('state.older.help')}</div></div>
  const faults = problem.errors?.filter(({ pointer }) => !placed.includes(pointer)) ?? []
  if (problem.errors?.length && faults.length === 0) return null
  const cause = problem.diagnosis ?? (problem.code === 'destination_failed' ? { code: problem.code } : undefined)
  return (
    <div className="box bad" role="alert">
      <strong>{titleOf(problem)}</strong>
      <div className="remedy">{causeText(cause) ? <Explained cause={cause} text={problem.detail} /> : <ServerText text={problem.detail} reword={reword} />}</div>
      {faults.length > 0 && (
        <ul>
          {faults.map((fault) => (
            <li key={fault.pointer + fault.message}>
              {pointerLabel(fault.pointer) && <strong>{pointerLabel(fault.pointer)}: </strong>}<ServerText text={fault.message} reword={(): string => locatedSentence(fault, reword)} />
            </li>
          ))}
        </ul>
      )}
      <div className="row wrap">
        {retry && <Button variant="default" onClick={retry}>{t('action.retry')}</Button>}
        {problem.cid && <span className="small quiet">{t('error.cid')} <Cid cid={problem.cid} /></span>}
      </div>
    </div>
  )
}

/** Away from its form, a translation also names the document that the server's sentence starts with. */
function locatedSentence(fault: Fault, reword: (text: string) => string): string {
  const document = causeText(fault.cause) && fault.cause?.params?.document
  return [document, faultSentence(fault, { reword })].filter(Boolean).join(': ')
}

/** Whether a node of the previous release was asked for an operation that is new in this one. */
const lacksRoute = ({ status, detail = '' }: Problem): boolean => status === 405 || detail.startsWith(Text.UnknownPath)

function titleOf(problem: Problem): string {
  if (isOutcomeUnknown(problem)) return t('error.title.unknown')
  if (problem.status === 0) return t('error.title.app')
  if (problem.status === 404) return t('error.title.missing')
  return problem.status >= 500 ? t('error.title.away') : t('error.title.refused')
}

/** Shows data as soon as there is some; a failure to read it anew stands above what is old. */
export function Shown<T>({ of, children }: { of: UseQueryResult<T>; children: (data: T) => ReactNode }) {
  if (of.data === undefined) {
    if (of.isError) return <Failed error={of.error} retry={() => void of.refetch()} />
    return <Loading />
  }
  return (
    <>
      {of.isError && <StaleNotice why={causeText(problemOf(of.error).diagnosis) ?? problemOf(of.error).detail ?? ''} />}
      {children(of.data)}
    </>
  )
}
