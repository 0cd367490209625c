package hl7map

import (
	"strconv"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/library/hl7"
)

const header = `MSH|^~\&|LAB||||20270301||ORU^R01|1|P|2.5`

var usual = pipeline.MemoryLimit(0).Record()

func messageOf(t *testing.T, segments ...string) any {
	t.Helper()
	message, err := hl7.Parse(strings.Join(append([]string{header}, segments...), "\r"))
	if err != nil {
		t.Fatal(err)
	}
	return value.From(message)
}

// outcome returns a text, the JSON of another result, "absent", or an error's code.
func outcome(v any, err error) string {
	switch text, isText := v.(string); {
	case reject.Is(err):
		return reject.As(err).Code
	case err != nil:
		return pipeline.Failure(err).Code
	case v == nil:
		return "absent"
	case isText:
		return text
	}
	return value.JSON(v)
}

func TestFieldAndState(t *testing.T) {
	t.Parallel()
	const null = `{"@nil":"true"}`
	message := messageOf(t, `PID|1|""|7^^^A&B~8|| Doe \S\ Jr^""^J^|\H\x\N\`, "OBX|1", "OBX|2")
	for path, want := range map[string][2]string{
		"MSH-9":     {"ORU^R01", ""},
		"PID-3":     {"7^^^A&B~8", ""},
		"PID-3.1":   {"7", ""},
		"PID-3.4.2": {"B", ""},
		"PID-3[2]":  {"8", ""},
		"PID-3[3]":  {"absent", ""},
		"PID-1.2":   {"absent", ""},
		"PID-5":     {`Doe \S\ Jr^^J`, ""},
		"PID-5.1":   {"Doe ^ Jr", ""},
		"PID-6":     {`\H\x\N\`, ""},
		"PID-2":     {"absent", null},
		"PID-2.1.2": {"absent", null},
		"PID-5.2":   {"absent", null},
		"OBX[2]-1":  {"2", ""},
		"OBX[3]-1":  {"absent", "absent"},
		"OBX-1":     {"segment_repeated", "segment_repeated"},
		"PV1-1":     {"absent", "absent"},
		"PID-0":     {"hl7.path", "hl7.path"},
	} {
		if got := [2]string{outcome(Field(message, path, false)), outcome(State(message, path))}; got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}

func TestElementsReadTheirOwnOrder(t *testing.T) {
	t.Parallel()
	for _, orders := range []int{2, maxScanned} { // without and with an index by name
		segments := []string{"PID|1||7"}
		for i := range orders {
			n := strconv.Itoa(i)
			segments = append(segments, "ORC|"+n, "OBR|"+n, "OBX|"+n, "NTE|"+n)
		}
		message := messageOf(t, segments...)
		items, err := Segments(message, "OBX")
		if len(items) != orders || err != nil {
			t.Fatalf("%d of %d observations, %v", len(items), orders, err)
		}
		for i, item := range items {
			all, index, _ := PositionOf(value.AsObject(item).With("$computed", "x"))
			rebuilt := AtPosition(value.AsObject(all[index]), all, index)
			n := strconv.Itoa(i)
			for path, want := range map[string]string{"ORC-1": n, "OBR-1": n, "OBX-1": n, "NTE-1": n, "PID-3": "7", "OBR[2]-1": "1"} {
				if got, again := outcome(Field(item, path, false)), outcome(Field(rebuilt, path, false)); got != want || again != want {
					t.Fatalf("%s of observation %d: got %s and %s, want %s", path, i, got, again, want)
				}
			}
		}
	}
}

func TestPatch(t *testing.T) {
	t.Parallel()
	message := messageOf(t, "PID|1||7^a~8^b", "OBX|1", "NTE|1", "OBX|2")
	before := value.JSON(message)
	patch := Patch(PatchOptions{Drop: []string{"NTE"}, Clear: []string{"PID-3.2"}})
	rows := []any{value.Of("OBX-5", "x"), value.Of("OBX-5", nil)}
	result, err := patch(message, value.Of("PID-5.2.2", "s", "PID-7", "", "ZAB-1", "z", "OBX", rows), nil, usual)
	if err != nil {
		t.Fatal(err)
	}
	const want = `[{"PID":{"1":"1","3":{"repeat":[["7",""],["8",""]]},"5":["",["","s"]]}},{"OBX":{"1":"1","5":"x"}},{"OBX":{"1":"2"}},{"ZAB":{"1":"z"}}]`
	if got := value.JSON(value.AsList(value.Get(result, "segments"))[1:]); got != want || value.JSON(message) != before {
		t.Errorf("got %s, and left %s", got, value.JSON(message))
	}
	if Origin(result) != message || !Encodable(result) || Encodable(value.AsObject(result).With("segments", []any{})) {
		t.Error("only the unchanged result must have its origin, and be encodable")
	}
	for path, text := range map[string]string{"PID-5": "Müller", "MSH-18": "ASCII"} {
		if result, err := patch(message, value.Of(path, text), nil, usual); Encodable(result) || err != nil {
			t.Errorf("%s = %s counts as encodable, %v", path, text, err)
		}
	}
	for path, want := range map[string]string{"OBX-5": "segment_ambiguous", "PV1-1": "segment_missing", "PID-5.1.1": "hl7_too_deep"} {
		if got := outcome(patch(message, value.Of(path, []any{"a", "b"}), nil, usual)); got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
}
