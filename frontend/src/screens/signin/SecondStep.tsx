// The second step of a sign-in with a password: a code, or the enrollment that an administrator requires.
import { useState } from 'react'
import { problemOf } from '../../api/http'
import type { Enrollment } from '../../api/types'
import { CodeInput } from '../../shared/secondFactor/CodeInput'
import { EnrollmentFields } from '../../shared/secondFactor/EnrollmentFields'
import { t } from '../../text'

interface Step {
  account: string
  /** The response that started the step. It is a prompt, not a failure. */
  prompt: unknown
  enrollment: Enrollment | undefined
  code: string
}

/** Returns the fields that the last sign-in error asks for, and their part of the next request. */
export function useSecondStep(error: unknown, account: string, signedIn: boolean) {
  const [step, setStep] = useState<Step>()
  const [seen, setSeen] = useState(error)
  if (error !== seen) {
    setSeen(error)
    const { code, enrollment } = problemOf(error)
    if (enrollment || (code === 'second_factor_required' && !step)) setStep({ account, prompt: error, enrollment, code: '' })
  } else if (step && (signedIn || step.account !== account)) {
    setStep(undefined)
  }
  if (!step) return { fields: undefined, body: {}, prompting: false }
  const { enrollment, code } = step
  const setCode = (next: string) => setStep({ ...step, code: next })
  const fields = enrollment
    ? <><div className="box warn" role="status" style={{ margin: 0 }}>{t('factor.mustEnroll')}</div><EnrollmentFields enrollment={enrollment} code={code} onCode={setCode} /></>
    : <CodeInput autoFocus value={code} onChange={setCode} />
  return { fields, body: { code, ...(enrollment && { ticket: enrollment.ticket }) }, prompting: error === step.prompt }
}
