// Whether the input of the current run confirms the decimal point, so that 38.297 is not ambiguous.

let confirmed: boolean | undefined;

/** Starts a run. */
export function forgetPoint(): void {
  confirmed = undefined;
}

/** Adds the verdict on a file. All files of an input must confirm the point. */
export function notePoint(isConfirmed: boolean): void {
  confirmed = (confirmed ?? true) && isConfirmed;
}

export const hasPoint = (): boolean => confirmed === true;
