/** The functions with which generated code reads, converts, compares and computes values. */
export { comparison, foldCase } from "./convertcompare";
export { type Converter, toBoolean, toDate, toDateTime, toDecimal, toInteger, toJson, toText, toTime, withComma } from "./converters";
export { dictionary, fn, joinList } from "./convertfunctions";
export { at, expectAnyValue, expectFields, hl7Values, list, nonEmpty, optional, text, valuesAt } from "./convertpaths";
export { hl7Field, hl7Segment, hl7Segments } from "./hl7segments";
export { fromResponse, pendingValue, withoutResponses } from "./responsefields";
