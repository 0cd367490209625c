/** The part of the web APIs that is implemented in Go; see web.go of the engine. */
type Native = (op: string, a: string, b: string, c: string) => string;

const globals = globalThis as { __signalbox_web?: Native };
const native = globals.__signalbox_web!;
delete globals.__signalbox_web;

/** Runs an operation. If it fails, `error` creates the exception from its message. */
export function run(error: (message: string) => Error, op: string, a: string, b = "", c = ""): string {
  const result = native(op, a, b, c);
  if (result.startsWith("-")) throw error(result.slice(1));
  return result.slice(1);
}

/** Creates an error with the name that a DOMException would have. */
export const named = (name: string, message: string): Error => Object.assign(new Error(message), { name });

/** Converts an argument to a string without lone surrogates, as Web IDL does. */
export const wellFormed = (value: unknown): string => (String(value) as unknown as { toWellFormed(): string }).toWellFormed();
