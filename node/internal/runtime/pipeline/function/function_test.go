package function

import (
	"slices"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

var usual = pipeline.MemoryLimit(0).Record()

func TestExamples(t *testing.T) {
	t.Parallel()
	for _, f := range All() {
		for _, example := range f.Examples {
			count := len(example.Args)
			if f.Zone || f.Conditional {
				count--
			}
			if count < f.MinArgs() || f.MaxArgs() > 0 && count > f.MaxArgs() {
				t.Errorf("%s%s has %d arguments", f.Name, value.JSON(example.Args), count)
			}
			if got, err := f.Bind(false)(example.Args, usual); got != example.Result || err != nil {
				t.Errorf("%s%s: got %#v, %v; want %#v", f.Name, value.JSON(example.Args), got, err, example.Result)
			}
		}
	}
}

func TestDeclarationsAreComplete(t *testing.T) {
	t.Parallel()
	for _, f := range All() {
		if Find(f.Name) != f {
			t.Errorf("%s is declared twice", f.Name)
		}
		if len(f.Examples) == 0 || slices.Contains([]string{f.Title.EN, f.Title.DE, f.Description.EN, f.Description.DE}, "") {
			t.Errorf("%s needs an example, and a title and a description in both languages", f.Name)
		}
		for i, p := range f.Params {
			if p.Name == "" || p.Type == "" || (p.Label.EN == "") != (p.Label.DE == "") {
				t.Errorf("%s: parameter %d needs a name, a type, and any label in both languages", f.Name, i)
			}
			if p.Variadic && i < len(f.Params)-1 || !p.Optional && i >= f.MinArgs() {
				t.Errorf("%s: a required parameter follows an optional or repeated one", f.Name)
			}
		}
	}
}

func TestVerbatimRetainsSpaces(t *testing.T) {
	t.Parallel()
	args := list("|", "  7", " ", value.Of("#text", " b ", "@unit", "kg"))
	for verbatim, want := range map[bool]string{false: "7|b", true: "  7| b "} {
		if got, err := Find("join").Bind(verbatim)(args, usual); got != want || err != nil {
			t.Errorf("verbatim %t: got %q, %v; want %q", verbatim, got, err, want)
		}
	}
}

func TestInvalidArgumentAffectsOnlyItsCall(t *testing.T) {
	t.Parallel()
	upper := Find("upper").Bind(false)
	if _, err := upper(list(list("a")), usual); !reject.IsKind(err, reject.NotSingle) {
		t.Errorf("a list gives %v", err)
	}
	if got, err := upper(list("a"), usual); got != "A" || err != nil {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestConfirmedPoint(t *testing.T) {
	t.Parallel()
	toDecimal, err := NewConverter("toDecimal", "weight", value.Of("decimal", "unknown"))
	if err != nil {
		t.Fatal(err)
	}
	run := &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{})}
	if _, err := toDecimal(run, "38.297"); !reject.Is(err) {
		t.Errorf("an ambiguous number gives %v", err)
	}
	run.NotePoint(true)
	if got, err := toDecimal(run, "38.297"); got != "38.297" || err != nil {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestDictionaryIsCachedPerAttempt(t *testing.T) {
	t.Parallel()
	calls := 0
	host := func(_ string, args []byte) ([]byte, error) {
		calls++
		if string(args) == `{"from":"iso","to":"erp","code":"DE","default":false,"dictionary":"countries"}` {
			return []byte(`"004"`), nil
		}
		return []byte("false"), nil
	}
	translate := Dictionary("countries", "iso", "erp")
	for range 2 {
		run := &pipeline.Run{Call: pipeline.NewCall(pipeline.Environment{Host: host})}
		for range 3 {
			if got, err := translate(run, " DE "); got != "004" || err != nil {
				t.Fatalf("got %v, %v", got, err)
			}
			if _, err := translate(run, "XX"); err == nil || run.Sentence(err) != `the dictionary countries has no erp code for "XX" in iso` {
				t.Fatalf("an unknown code gives %v", err)
			}
		}
	}
	if calls != 4 {
		t.Errorf("%d calls for two codes in two attempts", calls)
	}
}
