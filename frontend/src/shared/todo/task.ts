// What a button of the to-do list opens. A task is a copy, so its dialog outlives the item.
import type { Cluster, OnceRecord, TodoRun } from '../../api/types'
import type { Verb } from '../outcomes/queries'
import type { Draft } from '../workflows/actions'

export type Selection = { ids: string[] } | { query: { cause: string }; total: number }

export type Task = { cluster: Cluster } & (
  | { type: 'runs'; workflow: string; listed: TodoRun[]; preset: Draft }
  | { type: 'outcome'; record: OnceRecord; verb: Verb }
  | { type: 'record'; integration: string; id: string; file?: string | undefined }
  | { type: 'correct'; id: string }
  | { type: 'resend' | 'discard'; selection: Selection }
  | { type: 'join'; request: { id: string; name: string; code: string }; verb: 'approve' | 'refuse' }
  | { type: 'job' | 'backup'; name: string }
)
