// States of jobs and of their runs: told by a sign and a word, not by colour alone.
import type { Job, Run } from '../../api/types'
import { StatusBadge, type Tone } from '../../shared/ui/Status'
import { type Key, t } from '../../text'

/** The sign of a run's state, for the chart. */
export const signs: Readonly<Record<string, string>> = { planned: '…', claimed: '…', started: '▶', done: '✓', failed: '✕', timed_out: '✕', unknown: '?', dismissed: '–', skipped: '–' }

const states: Readonly<Record<string, Key>> = {
  planned: 'jobs.run.planned', claimed: 'jobs.run.claimed', started: 'jobs.run.started', done: 'jobs.run.done',
  failed: 'jobs.run.failed', timed_out: 'jobs.run.timed_out', unknown: 'jobs.run.unknown', dismissed: 'jobs.run.dismissed', skipped: 'jobs.run.skipped',
}

/** A state that this page does not know yet is shown as it comes. */
export const runText = (state: string): string => (states[state] ? t(states[state]) : state)

const runTones: Readonly<Record<string, Tone>> = { planned: 'waiting', claimed: 'waiting', started: 'running', done: 'ok', failed: 'critical', timed_out: 'critical', dismissed: 'stopped', skipped: 'stopped' }

export const RunMark = ({ state }: { state: string }) => <StatusBadge tone={runTones[state] ?? 'unknown'} label={runText(state)} code={state} />

const jobTones: Readonly<Record<string, Tone>> = { waiting: 'waiting', running: 'running', paused: 'paused', disabled: 'stopped', over: 'stopped' }
const jobStates: Readonly<Record<string, Key>> = { waiting: 'jobs.state.waiting', running: 'jobs.state.running', paused: 'jobs.state.paused', disabled: 'jobs.state.disabled', over: 'jobs.state.over' }

export const jobText = (state: string): string => (jobStates[state] ? t(jobStates[state]) : state)

export const JobMark = ({ job }: { job: Pick<Job, 'state'> }) => <StatusBadge tone={jobTones[job.state] ?? 'unknown'} label={jobText(job.state)} code={job.state} />

const origins: Readonly<Record<string, Key>> = { schedule: 'jobs.origin.schedule', backfill: 'jobs.origin.backfill', hand: 'jobs.origin.hand', job: 'jobs.origin.job' }

/** What planned a run, and who asked for it. */
export const originText = (run: Run): string => [origins[run.origin] ? t(origins[run.origin] as Key) : run.origin, run.by].filter(Boolean).join(', ')

/** Whether something may still become of a run. */
export const isOpen = (run: Pick<Run, 'state'>): boolean => run.state === 'planned' || run.state === 'claimed' || run.state === 'started'
