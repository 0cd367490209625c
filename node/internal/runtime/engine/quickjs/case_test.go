package quickjs_test

import (
	"strings"
	"testing"
	"unicode"

	"modernc.org/quickjs"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/pipeline/convert"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// caseScript returns the results for each code point that does not behave like a digit: in upper case, in lower case,
// folded, and in each place that decides whether a sigma is final. It skips the planes that are empty or private.
const caseScript = `
const results = (c) => [c.toUpperCase(), c.toLowerCase(), ("-" + c + "-").toLowerCase().toUpperCase().normalize("NFC"),
  (c + "Σ").toLowerCase().endsWith("ς"), ("A" + c + "Σ").toLowerCase().endsWith("ς"),
  ("AΣ" + c).toLowerCase()[1] === "ς", ("AΣ" + c + "A").toLowerCase()[1] === "ς"];
const special = {};
for (let i = 0; i < 0xf0000; i = i === 0x3ffff ? 0xe0000 : i + 1) {
  const c = String.fromCodePoint(i), r = results(c);
  if (r[0] !== c || r[1] !== c || r[2] !== "-" + c + "-" || r[3] || r[4] || !r[5] || !r[6]) special[i] = r;
}
JSON.stringify(special)`

// Results of integrations have the case of JavaScript, and their IDs are digests. After an upgrade of Go or of the
// engine, this test shows the letters that the newer Unicode version has added.
func TestCaseOfIntegrationsIsThatOfScripts(t *testing.T) {
	testkit.Sequential(t)
	t.Parallel()
	vm, err := quickjs.NewVM()
	if err != nil {
		t.Fatal(err)
	}
	defer vm.Close()
	text, err := vm.Eval(caseScript, quickjs.EvalGlobal)
	if err != nil {
		t.Fatal(err)
	}
	special, err := value.Parse([]byte(value.AsString(text)))
	if err != nil {
		t.Fatal(err)
	}
	differences := 0
	for r := range unicode.MaxRune + 1 {
		c := string(value.AppendRune(nil, r))
		if r >= 0x40000 && !unicode.In(r, unicode.Cf, unicode.Mn) && value.Upper(c) == c && value.Lower(c) == c {
			continue
		}
		want := value.Or(value.Get(special, string(value.Int(int(r)))), []any{c, c, "-" + c + "-", false, false, true, true})
		folded, _ := convert.FoldCase("-" + c + "-")
		got := []any{
			value.Upper(c), value.Lower(c), folded,
			strings.HasSuffix(value.Lower(c+"Σ"), "ς"), strings.HasSuffix(value.Lower("A"+c+"Σ"), "ς"),
			strings.HasPrefix(value.Lower("AΣ"+c), "aς"), strings.HasPrefix(value.Lower("AΣ"+c+"A"), "aς"),
		}
		if value.JSON(got) == value.JSON(want) {
			continue
		}
		if differences++; differences <= 40 {
			t.Errorf("%U: got %+q, want %+q", r, value.JSON(got), value.JSON(want))
		}
	}
	if differences > 0 {
		t.Errorf("%d code points differ", differences)
	}
}
