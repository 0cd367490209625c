// Tests the draft of a connection without saving it.
import { Button } from '@mantine/core'
import { useMutation } from '@tanstack/react-query'
import type { MouseEvent } from 'react'
import { problemOf } from '../../api/http'
import * as api from '../../api/operations'
import { isObject } from '../../api/pointer'
import { CauseCode, type Cluster } from '../../api/types'
import { withAllowed } from '../../shared/health/allow'
import { check, type Fault } from '../../shared/form/check'
import type { Field } from '../../shared/form/model'
import { addressesToAllow, Explained } from '../../shared/ui/Cause'
import { Failed } from '../../shared/ui/states'
import { same } from '../../shared/values/diff'
import { number, t } from '../../text'
import { specFaults } from './save'

interface Draft {
  cluster: Cluster
  fields: Field[]
  name: string
  spec: unknown
  onFaults: (faults: Fault[]) => void
}

/** The outcome disappears when the draft changes, because it no longer describes it. */
export function useConnectionTest({ cluster, fields, name, spec, onFaults }: Draft) {
  const test = useMutation({
    gcTime: 0, // the spec can hold secrets
    mutationFn: (tested: unknown) => api.testConnection(cluster.id, { body: { name, spec: tested } }),
    onError: (error) => onFaults(specFaults(problemOf(error), false)),
  })
  const run = () => {
    const faults = check(fields, spec, t)
    onFaults(faults)
    if (faults.length === 0) test.mutate(spec)
  }
  /** Tests a valid draft, and continues if it passes. */
  const runThen = (next: () => void) => test.mutate(spec, { onSuccess: ({ ok }) => { if (ok) next() } })
  const current = same(test.variables, spec)
  return { run, runThen, runWith: test.mutate, tested: spec, isPending: test.isPending, result: current ? test.data : undefined, error: current ? test.error : null }
}

/** The TLS mode is far down in the form, and its default fails on most mail servers' plain ports. */
function showTLSMode({ currentTarget }: MouseEvent<HTMLElement>): void {
  const form = currentTarget.closest('[role="dialog"]') ?? document
  const input = form.querySelector<HTMLElement>('[data-input="/tls/mode"]')
  input?.scrollIntoView({ block: 'center' })
  input?.focus()
}

/** The types whose URL or driver decides on TLS. */
const withoutTLSMode: readonly unknown[] = [undefined, 'http', 'sql', 'websocket']

export function TestResult({ test: { result, error, tested, runWith }, onSpec }: { test: ReturnType<typeof useConnectionTest>; onSpec: (spec: unknown) => void }) {
  if (error && !problemOf(error).errors?.length) return <div className="definition-test"><Failed error={error} /></div>
  if (!result) return null
  const { ok, node, step = '', took_ms: ms } = result
  const allowed = isObject(tested) && withAllowed(tested, addressesToAllow(result.cause))
  const allow = () => {
    onSpec(allowed)
    runWith(allowed)
  }
  const hasWrongMode = result.cause?.code === CauseCode.TLSNotOffered && isObject(tested) && !withoutTLSMode.includes(tested.type)
  return (
    <div className="definition-test">
      <div className={ok ? 'box good' : 'box bad'} role="status">
        <strong>{t(ok ? 'objects.test.ok' : 'objects.test.failed', { node, step, ms: number(ms, 1) })}</strong>{' '}
        <Explained cause={result.cause} text={result.error ?? result.note} onAllow={allowed ? allow : undefined}>
          {hasWrongMode && <div className="remedy"><Button variant="default" onClick={showTLSMode}>{t('form.tlsMode')}</Button></div>}
        </Explained>
      </div>
    </div>
  )
}
