/** Fakes for services that start and signal workflows. Like a node, they ignore a repeated ID. */
import type { WorkflowStart } from "../workflow/types";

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
}

/** Records the start of a run, without running it. */
export function recordStart(runs: StartedRun[], run: StartedRun): WorkflowStart {
  const { workflow, id } = run;
  const old = runs.find((r) => r.workflow === workflow && r.id === id);
  if (old === undefined) runs.push(run);
  const differs = old !== undefined && JSON.stringify(old.input) !== JSON.stringify(run.input);
  return { workflow, id, state: "running", started: old === undefined, ...(differs && { input_differs: true }) };
}

/** Fakes `ctx.signal`. */
export const signalFake = (sent: SentSignal[]) => (signal: SentSignal): { duplicate: boolean } => {
  const duplicate = Boolean(signal.id) && sent.some((s) => s.workflow === signal.workflow && s.run === signal.run && s.name === signal.name && s.id === signal.id);
  if (!duplicate) sent.push(signal);
  return { duplicate };
};
