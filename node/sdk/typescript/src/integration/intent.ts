// Describes where and how a writer delivers, so that a rehearsal can compare that without starting it.
import type { Data, RunInfo, Writer } from "./types";

/** What decides a target's write, apart from its results. Settings have their names in integration.yaml, and their defaults. */
export interface Intent {
  /** The key of the target in integration.yaml. */
  kind: string;
  settings: { [name: string]: Data };
  /** Returns the values that a file or mail of the whole run has once, such as its name. */
  ofRun?: ((run: RunInfo) => object) | undefined;
  /** The condition that a response must meet. */
  successWhen?: ((...args: never[]) => boolean) | undefined;
}

const intents = new WeakMap<object, Intent>();

/** Edited code can copy a writer and replace this function. The intent then no longer describes it. */
const deliveryOf = (writer: Writer): object => (writer.kind === "table" ? writer.write : writer.start);

export function withIntent(writer: Writer, intent: Intent | undefined): Writer {
  if (intent) intents.set(deliveryOf(writer), intent);
  return writer;
}

/** Returns undefined for a writer that is not the SDK's. */
export const intentOf = (writer: Writer): Intent | undefined => intents.get(deliveryOf(writer));

/** Returns the intent of a writer that wraps another one. */
export function extendedIntent(inner: Writer, settings: Intent["settings"]): Intent | undefined {
  const intent = intentOf(inner);
  return intent && { ...intent, settings: { ...intent.settings, ...settings } };
}
