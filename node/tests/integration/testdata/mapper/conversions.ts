// Returns the checks of the SDK's conversions that fail.
import { hl7, service } from "@signalbox/sdk";
import {
  at, comparison, expectAnyValue, expectFields, fn, hl7Field, Invalid, toBoolean, toDate, toDateTime, toDecimal, toInteger, toJson, toText, toTime, valuesAt,
} from "@signalbox/sdk/integration";

const zone = "Europe/Berlin";
const adt = { segments: [{ MSH: { 1: "|", 2: "^~\\&" } }, { PID: { 3: "7", 5: ["Lee", "Ann"], 8: null } }], $step: 1 };

// Each function has pairs of an input and a result. A regular expression is the reason for a rejection.
const cases: [(input: any) => unknown, ...[unknown, unknown][]][] = [
  [toDecimal("f", { decimal: "comma", default: "1.5" }), ["1.249,50", "1249.50"], ["12,5-", "-12.5"], ["-0,0", "0.0"], [",5", "0.5"], [1.125, "1.125"], [1e-7, "0.0000001"],
    [" ", "1.5"], [{ "@c": "EUR", "#text": "1.250" }, "1250"], ["12.50", /^f: "12.50" is not a number with a decimal comma/], ["0.250", /not/], ["-", /not/], [[1], /single/]],
  [toDecimal("f", { decimal: "unknown", guessed: true }), ["81.5", "81.5"], ["1.250", /ambiguous/], ["12,50", /decimal mark/], ["01067", /changed/], ["+49351", /changed/], ["1E5", /changed/]],
  [toDecimal("f", { round: 2, as: "comma" }), ["1.005", "1,01"], ["-1.005", "-1,01"], ["-0.004", "0,00"], ["3", "3,00"]],
  [toInteger("f", { as: "number", required: true }), ["007", 7], ["12.0", 12], ["9007199254740993", 9007199254740993n], ["1.5", /integer/], ["0x10", /number/], ["", /required/], [true, /number/]],
  [toText("f", { maxLength: 2, nullable: true }), [" 😀😀 ", "😀😀"], ["", null], [0, "0"], ["abc", /longer/]],
  [toBoolean("f"), ["No", false], [1, true], ["__proto__", /true or false/]],
  [toJson("f"), ["[1]", [1]], ["[urgent]", "[urgent]"], [false, false]],
  [toDate("f", { read: "dd.MM.yyyy" }), ["1.3.2027", "2027-03-01"], ["2027-03-01+01:00", "2027-03-01"], ["01.03.2027 00:00", "2027-03-01"], ["29.02.2027", /not a date/], ["01.03.2027 10:00", /has a time/]],
  [toDate("f", { read: "hl7" }), ["198001020000", "1980-01-02"], ["198001021230", /has a time/], ["1980", /not a date/]],
  [toTime("f", { truncate: 1 }), ["12:05 am", "00:05:00"], ["9:00:00,99", "09:00:00.9"], ["10:00Z", /not a time/]],
  [toDateTime("f", { zone, read: "dd.MM.yyyy" }), ["15.07.2027 00:30", "2027-07-15T00:30:00+02:00"], ["31.10.2027 02:30", "2027-10-31T02:30:00+02:00"],
    ["31.10.2027 03:00", "2027-10-31T03:00:00+01:00"], ["28.03.2027 02:30", /clocks skip/], ["1.3.2027  10:00", "2027-03-01T10:00:00+01:00"], ["Mon, 01 Mar 2027 10:00:00 +0100", "2027-03-01T10:00:00+01:00"]],
  [toDateTime("f", { localZone: zone, write: "dd.MM.yyyy HH:mm" }), ["2027-07-14T22:30:00Z", "15.07.2027 00:30"]],
  [toDateTime("f", { zone: "America/St_Johns", read: "yyyyMMddHHmm" }), ["202703011000", "2027-03-01T10:00:00-03:30"]],
  [toDateTime("f", { read: "unix_ms" }), [1800000000120, "2027-01-15T08:00:00.12Z"]],
  [expectFields([["a", "b"], ["l", 0, "x"]]), [{ a: null, l: [] }, undefined], [{ a: { b: "" }, l: { x: 1 } }, undefined],
    [{ a: "flat", l: [{ x: 1 }, {}] }, /fields a\.b, l\[\]\.x;/], [{ a: [] }, /^a: .* repeated/], [null, /lacks/]],
  [expectFields([["PID-9"], ["PV1-3.1"]], "hl7"), [adt, /field PV1-3\.1;/]],
  [expectAnyValue([["a"], ["l", 0]]), [{ a: " ", l: [0] }, undefined], [{ a: " ", error: "x" }, /no value/]],
  [(name) => hl7Field(hl7.parse('MSH|^~\\&\rOBX|>^100|one~two|^5|7^^|a&b^c~d^e|a\\S\\b^c|""^""'), name), ["OBX-1", ">^100"], ["OBX-2", "one~two"], ["OBX-2.1", "one"], ["OBX-3", "^5"],
    ["OBX-4", "7"], ["OBX-5", "a&b^c~d^e"], ["OBX-5[2]", "d^e"], ["OBX-5.1", "a&b"], ["OBX-5.1.2", "b"], ["OBX-5.3", undefined], ["OBX-6", "a\\S\\b^c"], ["OBX-6.1", "a^b"], ["OBX-7", undefined]],
  [(name) => hl7Field(adt, name), ["PID-3.1", "7"], ["PID-5.2", "Ann"], ["PID-8", undefined]],
  [(record) => at(record, "a", "constructor"), [{ a: {} }, undefined], [{ a: "flat" }, /expected an element/]],
  [(record) => valuesAt(record, ["l", 0, "x"]), [{ l: [{ x: 1 }, { x: 2 }] }, [1, 2]]],
  [([is, type, a, b]) => comparison(is, type)(a, b), [["less", "decimal", "9", "10"], true], [["equal", "decimal", "1.0", "1"], true], [["at_most", "decimal", undefined, "1"], false],
    [["greater", "integer", "9007199254740993", "9007199254740992"], true], [["equal", "datetime", "2027-03-01T01:00:00+01:00", "2027-03-01T00:00:00Z"], true],
    [["not_equal", "text", null, "a"], true], [["one_of", "text", " 7", ["007", "7"]], true], [["empty", "text", 0], false], [["not_contains", "text", "ab", "b"], false]],
  [([name, ...args]) => (fn as any)[name](...args), [["add", "0.1", "0.2", "-1"], "-0.7"], [["subtract", "1", "-0.5"], "1.5"], [["multiply", "-0.5", "0.10"], "-0.050"], [["add", "1", undefined], undefined],
    [["divide", "2", "-0.3", "2"], "-6.67"], [["divide", "1", "0.0", "2"], /zero/], [["join", " ", "a", "", 1], "a 1"], [["prefix", "x", ""], undefined], [["substring", "a😀bc", "-3", "2"], "😀b"],
    [["replace", "a.b", ".", "$&"], "a$&b"], [["split", "plant/oven", "/", "2"], "oven"], [["split", "a", "/", "0"], /position/], [["pad", 7, "3"], "007"], [["first", " ", 0], 0],
    [["addMonths", "2027-01-31", "1"], "2027-02-28"], [["addDays", "2027-01-31", "99999999999999999999"], /2027/], [["daysBetween", "2027-03-01", "2027-04-01"], "31"],
    [["datePart", zone, "2027-07-14T22:30:00Z"], "2027-07-15"], [["sum", ["1.5", undefined, "2"]], "3.5"], [["max", ["9", "10"]], "10"], [["min", []], undefined]],
];

function outcome(convert: (input: unknown) => unknown, input: unknown): string {
  try {
    return JSON.stringify(convert(input));
  } catch (error) {
    return error instanceof Invalid ? error.message : `unexpected error ${(error as { code?: string }).code}`;
  }
}

/** A trailing space bypasses the fast path, which must give the same result. */
function* fastPathDifferences(): Generator<string> {
  const limits = [{}, { scale: 2, zeros: "pad", min: "-99.99", max: "99.99" }, { digits: 6, zeros: "trim", min: "0" }, { round: 1 }, { maxLength: 4 }, { as: "number" }, { scale: -1 }] as const;
  for (const factory of [toDecimal, toInteger]) {
    for (const options of limits.flatMap((limit) => [{ ...limit, decimal: "comma" }, { ...limit, decimal: "point" }, { ...limit, decimal: "unknown" }] as const)) {
      const convert = factory("f", options);
      for (const word of "0 -0 -1 10 100 1.50 1,50 0,0 -9,9 1.250 1,255 0.250 1.250,5 1,250.5 99999 1234567 4294967297".split(" ")) {
        if (outcome(convert, word) !== outcome(convert, `${word} `)) yield `${word} with ${JSON.stringify(options)}`;
      }
    }
  }
}

export const check = service({
  name: "check",
  handle: () => cases.flatMap(([convert, ...pairs], i) => pairs.flatMap(([input, want]) => {
    const got = outcome(convert, input);
    return (want instanceof RegExp ? want.test(got) : got === JSON.stringify(want)) ? [] : [`case ${i}, ${JSON.stringify(input)}: got ${got}; want ${String(want)}`];
  })).concat(...fastPathDifferences()),
});
