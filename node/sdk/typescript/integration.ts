/**
 * The parts of integrations, for code that extends one. The node implements them, and runs the loop; see the README.
 *
 * @packageDocumentation
 */
// oxlint-disable-next-line typescript/triple-slash-reference -- an ambient declaration cannot be imported
/// <reference path="./model.d.ts" />

export * from "./src/integration/converters";
export { Invalid, ShapeChanged } from "./src/integration/errors";
export { comparison, dictionary, fn, foldCase, joinList, verbatim } from "./src/integration/functions";
export * from "./src/integration/hl7";
export * from "./src/integration/parts";
export * from "./src/integration/run";
export type { MessageOptions } from "./src/integration/sourceoptions";
export type { Queue } from "./src/integration/targetoptions";
export type * from "./src/integration/types";
export {
  at, byState, combinedState, everyElement, expectAnyValue, expectFields, folderPart, fromResponse, list, namePart, nil, nonEmpty, optional,
  optionalOrNull, pendingValue, portablePath, requiredNamePart, rowsByKey, stateAt, stepState, text, valuesAt, withoutResponses, xmlText,
} from "./src/integration/values";

/** The value for `Integration.sdkLevel` in code that release 1.0 generated. */
export const sdkLevel2 = 2;
