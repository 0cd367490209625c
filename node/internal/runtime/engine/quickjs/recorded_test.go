package quickjs_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"unicode/utf16"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/engine/quickjs"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/service"
)

var update = flag.Bool("update", false, "generate the cases of "+recordedFile+" again, and record their present results")

// recordedFile holds the cases and their results on release ccbc6bb5d; read it with zcat. Result IDs are digests of
// these results, so a run that resumes after an upgrade repeats each record whose result has changed.
// Use -update only on a checkout of a release.
const recordedFile = "testdata/conversions.txt.gz"

const (
	confidentialPrefix = "confidential "
	maxDifferences     = 40
)

// recording is a function of the SDK and its calls. Functions and arguments are JavaScript expressions.
type recording struct {
	function     string
	confidential bool // the message settings hide content
	calls        [][]string
	outcomes     []string
}

// evaluator runs calls inside a target's map, because a run decides whether messages are confidential.
const evaluator = `import { json, service, ServiceError } from "@signalbox/sdk";
import { comparison, fn, foldCase, Invalid, joinList, message, run, text, toBoolean, toDate, toDateTime, toDecimal, toInteger, toJson, toText, toTime, withComma } from "@signalbox/sdk/integration";
const long = (digits) => json.parse(digits);
const functions = [%s];
const values = [%s];
function describe(value) {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return value + "n";
  if (typeof value !== "object" || value === null) return Object.is(value, -0) ? "-0" : String(value);
  if (value instanceof Number) return 'long("' + value.toString() + '")';
  if (value instanceof Date) return "new Date(" + value.getTime() + ")";
  if (Array.isArray(value)) return "[" + value.map(describe).join(", ") + "]";
  return "{" + Object.keys(value).map((name) => JSON.stringify(name) + ": " + describe(value[name])).join(", ") + "}";
}
function outcome(call, args) {
  try {
    return describe(call(...args));
  } catch (error) {
    const kind = error instanceof Invalid ? "Invalid" : ServiceError.is(error) ? "ServiceError " + error.code : error.name;
    return "throws " + kind + " " + JSON.stringify(error.message);
  }
}
export const evaluate = service({ name: "evaluate", handle(ctx, { index, calls }) {
  let outcomes;
  const map = () => {
    const call = functions[index]();
    outcomes = calls.map((args) => outcome(call, args.map((i) => values[i])));
    return [];
  };
  run(ctx, null, { name: "evaluate", source: message({ format: "json" }), targets: [{ name: "t", writer: { kind: "request", start: () => () => {} }, map }] });
  return outcomes;
} });`

func TestRecordedConversions(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	if *update {
		recordConversions(t)
	}
	recorded := readRecordings(t)
	calls, differences := 0, 0
	for i, outcomes := range evaluateCalls(t, recorded) {
		one := recorded[i]
		for j, got := range outcomes {
			calls++
			if got == one.outcomes[j] || isCorrected(one.outcomes[j], got) || countsSpaces(one.function, one.calls[j]) || one.tookNilForValue(j) ||
				one.rejectedEpoch(j) || one.tookJSONForText(j) || withNumbersAsInJSON(one.outcomes[j]) == got && passesOn(one.function) {
				continue
			}
			if differences++; differences <= maxDifferences {
				t.Errorf("%s(%s)\nwant %s\n got %s", one.title(), strings.Join(one.calls[j], ", "), one.outcomes[j], got)
			}
		}
	}
	if differences > 0 || calls == 0 {
		t.Errorf("%d of %d calls differ from %s", differences, calls, recordedFile)
	}
}

// isCorrected reports whether a value in the format yyyy-dd-MM, which failed the release's whole attempt, is now converted
// or rejected. It had no result to retain. TestDayBetweenYearAndMonth of the package convert pins the new ones.
func isCorrected(recorded, got string) bool {
	const failure = `throws ServiceError library.arguments "argument \"dateFormat\" is invalid: \"yyyy-dd-MM\"`
	return strings.HasPrefix(recorded, failure) && (strings.HasPrefix(got, `"`) || strings.HasPrefix(got, "throws Invalid "))
}

// passesOn reports whether a function can return its argument, or the JSON in it, without converting its numbers.
func passesOn(function string) bool {
	return function == "fn.first" || strings.HasPrefix(function, "toJson")
}

var numberBeyondJSON = regexp.MustCompile(`(^| )(?:-(0)|(\d)n)(,|]|$)`)

// withNumbersAsInJSON replaces -0 and short bigints. The node's values lack those, and their JSON, which IDs digest, is the same.
func withNumbersAsInJSON(outcome string) string {
	return numberBeyondJSON.ReplaceAllString(outcome, "$1$2$3$4")
}

// countsSpaces reports whether a call has positions in a text with spaces around it, which the release trimmed first. The
// cases in the area functions of node/tests/integration pin the new results.
func countsSpaces(function string, args []string) bool {
	return function == "fn.substring" && (args[0] == `" a-b--c "` || args[0] == `{"#text": " a-b "}`)
}

// tookNilForValue reports whether a call has passed an element with xsi:nil to a function that did not recognize it.
func (r recording) tookNilForValue(call int) bool {
	isAffected := func(name string) bool { return strings.HasPrefix(r.function, name) }
	return strings.Contains(strings.Join(r.calls[call], ""), `{"@nil": "true"}`) &&
		slices.ContainsFunc([]string{`comparison("empty"`, "fn.count", "fn.first", "toJson"}, isAffected)
}

// tookJSONForText reports whether a call has passed JSON that the release could not parse, because it repeats a key
// whose value is a long number.
func (r recording) tookJSONForText(call int) bool {
	return strings.HasPrefix(r.function, "toJson") && r.calls[call][0] == `"{\"a\":1,\"a\":12345678901234567890}"`
}

// rejectedEpoch reports whether a call has passed 0 in the format unix_ms, which the release rejected.
func (r recording) rejectedEpoch(call int) bool {
	return strings.Contains(r.function, `"unix_ms"`) && strings.Trim(r.calls[call][0], `" -`) == "0"
}

func (r recording) title() string {
	if r.confidential {
		return confidentialPrefix + r.function
	}
	return r.function
}

// evaluateCalls returns the outcomes of each recording's calls.
func evaluateCalls(t *testing.T, recordings []recording) [][]string {
	t.Helper()
	var confidential atomic.Bool
	previews := store.Transient{OnBegin: func(store.Start) (store.Begun, error) {
		preview := &store.Preview{Records: []any{value.Of()}}
		return store.Begun{Run: "run", Time: "2027-03-01T00:00:00Z", Confidential: confidential.Load(), Preview: preview}, nil
	}}
	script, inputs := compileCalls(t, recordings)
	n := newNode(t, quickjs.Config{}, nil, store.Provider(func(context.Context, *service.Call) store.Store { return previews }))
	n.deploy(source(script))
	all := make([][]string, len(recordings))
	for i, one := range recordings {
		confidential.Store(one.confidential)
		out, failure := n.call("evaluate", inputs[i])
		if failure != nil {
			t.Fatalf("%s: %v\n%s", one.title(), failure, failure.Stack)
		}
		if err := json.Unmarshal([]byte(out), &all[i]); err != nil || len(all[i]) != len(one.calls) {
			t.Fatalf("%s: %d outcomes of %d calls: %v", one.title(), len(all[i]), len(one.calls), err)
		}
		for j, outcome := range all[i] {
			all[i][j] = escapeNonASCII(outcome)
		}
	}
	return all
}

// compileCalls returns the evaluator with all functions and arguments, and its input for each recording.
func compileCalls(t *testing.T, recordings []recording) (script string, inputs []string) {
	t.Helper()
	var functions, values []string
	positions := map[string]int{}
	for index, one := range recordings {
		functions = append(functions, "() => "+one.function)
		calls := make([][]int, len(one.calls))
		for i, args := range one.calls {
			for _, arg := range args {
				if _, known := positions[arg]; !known {
					positions[arg] = len(values)
					values = append(values, arg)
				}
				calls[i] = append(calls[i], positions[arg])
			}
		}
		input, err := json.Marshal(map[string]any{"index": index, "calls": calls})
		if err != nil {
			t.Fatal(err)
		}
		inputs = append(inputs, string(input))
	}
	return fmt.Sprintf(evaluator, strings.Join(functions, ",\n"), strings.Join(values, ",\n")), inputs
}

// escapeNonASCII makes characters visible that look alike or have no width.
func escapeNonASCII(text string) string {
	var out strings.Builder
	for _, unit := range utf16.Encode([]rune(text)) {
		if unit < 0x7f {
			out.WriteByte(byte(unit))
		} else {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	return out.String()
}

// readRecordings parses the file: a line with a function, and for each call a line of arguments and the outcome,
// each after a tab.
func readRecordings(t *testing.T) []recording {
	t.Helper()
	packed, err := os.ReadFile(recordedFile)
	if err != nil {
		t.Fatal(err)
	}
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	var recordings []recording
	for line := range strings.Lines(string(text)) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		if fields[0] != "" {
			function, confidential := strings.CutPrefix(fields[0], confidentialPrefix)
			recordings = append(recordings, recording{function: function, confidential: confidential})
			continue
		}
		last := &recordings[len(recordings)-1]
		last.calls = append(last.calls, fields[1:len(fields)-1])
		last.outcomes = append(last.outcomes, fields[len(fields)-1])
	}
	return recordings
}

func recordConversions(t *testing.T) {
	t.Helper()
	recordings := conversionCases()
	outcomes := evaluateCalls(t, recordings)
	requireIndependentCalls(t, recordings, outcomes)
	var packed bytes.Buffer
	writer, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	for i, one := range recordings {
		fmt.Fprintln(writer, one.title())
		for j, args := range one.calls {
			fmt.Fprintf(writer, "\t%s\t%s\n", strings.Join(args, "\t"), outcomes[i][j])
		}
	}
	writer.Close()
	if err := os.WriteFile(recordedFile, packed.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// requireIndependentCalls repeats the calls in reverse order, so that no recorded outcome comes from a cache.
func requireIndependentCalls(t *testing.T, recordings []recording, outcomes [][]string) {
	t.Helper()
	reversed := slices.Clone(recordings)
	for i := range reversed {
		reversed[i].calls = slices.Clone(reversed[i].calls)
		slices.Reverse(reversed[i].calls)
	}
	for i, got := range evaluateCalls(t, reversed) {
		slices.Reverse(got)
		if !slices.Equal(got, outcomes[i]) {
			t.Fatalf("the outcomes of %s depend on the order of its calls", recordings[i].title())
		}
	}
}
