/** Fakes for services that start, signal and read workflows. Like a node, they ignore a repeated ID. */
import type { SignalResult, WorkflowRun, WorkflowStart } from "../workflow/types";

/** A run that a handler started. */
export interface StartedRun {
  readonly workflow: string;
  readonly id: string;
  readonly input: any;
}

/** A signal that a handler sent. */
export interface SentSignal {
  readonly workflow: string;
  readonly run: string;
  readonly name: string;
  readonly data?: any;
  readonly id?: string;
  readonly version?: number;
}

/** A run that `ctx.workflow` finds. What is omitted is that of a run that has just started. */
export type FakeRun = Pick<WorkflowRun, "workflow" | "id"> & Partial<WorkflowRun>;

/** Records the start of a run, without running it. */
export function recordStart(runs: StartedRun[], run: StartedRun): WorkflowStart {
  const { workflow, id } = run;
  const old = runs.find((r) => r.workflow === workflow && r.id === id);
  if (old === undefined) runs.push(run);
  const differs = old !== undefined && JSON.stringify(old.input) !== JSON.stringify(run.input);
  return { workflow, id, state: "running", started: old === undefined, ...(differs && { input_differs: true }) };
}

/** Fakes `ctx.signal`. A signal is consumed if its run is among `runs` and awaits it. */
export const signalFake = (sent: SentSignal[], runs: readonly FakeRun[] = []) => (signal: SentSignal): SignalResult => {
  const duplicate = Boolean(signal.id) && sent.some((s) => s.workflow === signal.workflow && s.run === signal.run && s.name === signal.name && s.id === signal.id);
  if (!duplicate) sent.push(signal);
  const consumed = runs.some((run) => run.workflow === signal.workflow && run.id === signal.run && run.awaits?.includes(signal.name) === true);
  return { duplicate, consumed };
};

/** Fakes `ctx.workflow`. It finds the given runs, and those that the handler has started. */
export function readRun(wanted: { workflow: string; run: string }, runs: readonly FakeRun[], started: readonly StartedRun[]): WorkflowRun | null {
  const known: FakeRun[] = [...runs, ...started.map(({ workflow, id }) => ({ workflow, id }))];
  const run = known.find(({ workflow, id }) => workflow === wanted.workflow && id === wanted.run);
  if (run === undefined) return null;
  const { state = "running" } = run;
  const finished = ["done", "failed", "cancelled"].includes(state);
  const time = "2026-01-01T00:00:00Z";
  return { state, finished, step: "", reason: "", awaits: [], ask: "", result: null, error: null, version: 1, started: time, updated: time, ...run };
}
