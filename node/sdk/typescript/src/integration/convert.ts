/** The functions with which generated code reads, converts, compares and computes values. */
export { comparison, foldCase } from "./convertcompare";
export { type Converter, toBoolean, toDate, toDateTime, toDecimal, toInteger, toJson, toText, toTime, withComma } from "./converters";
export { dictionary, fn, joinList, verbatim } from "./convertfunctions";
export { at, expectAnyValue, expectFields, hl7Values, list, nonEmpty, optional, text, valuesAt } from "./convertpaths";
export { hl7Field, hl7Segment, hl7Segments } from "./hl7segments";
export { hl7Repetitions } from "./hl7repetitions";
export { xmlText } from "./xmltext";
export { byState, combinedState, hl7State, nil, optionalOrNull, stateAt, stepState } from "./states";
export { everyElement, fromResponse, pendingValue, withoutResponses } from "./responsefields";
export { rowsByKey } from "./rowsbykey";
