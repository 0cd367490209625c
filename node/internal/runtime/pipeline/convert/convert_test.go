package convert

import (
	"errors"
	"math/big"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// The results of all functions are pinned by TestRecordedConversions of the package quickjs.

func mustNew(tb testing.TB, factory, options string) Converter {
	tb.Helper()
	settings, err := value.Parse([]byte(options))
	if err != nil {
		tb.Fatal(err)
	}
	convert, err := New(factory, "f", value.AsObject(settings))
	if err != nil {
		tb.Fatal(err)
	}
	return convert
}

func TestInvalidSettings(t *testing.T) {
	t.Parallel()
	for factory, want := range map[string]string{"toMoney": `unknown converter "toMoney"`, "toText": "invalid options of toText"} {
		if _, err := New(factory, "f", value.Of("values", true)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", factory, err, want)
		}
	}
}

func TestRejectionHidesContent(t *testing.T) {
	t.Parallel()
	_, err := mustNew(t, "toInteger", "{}")("secret")
	if err == nil || err.Error() != "f: … is not a number" {
		t.Errorf("got %v", err)
	}
}

// The pages translate these codes, and fill in these parameters.
func TestCodesAndParameters(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ factory, options, input, code, name, param string }{
		{"toText", `{"required":true}`, " ", "value_required", "field", "f"},
		{"toDecimal", `{"decimal":"comma"}`, "x", "not_number", "value", `"x"`},
		{"toInteger", `{}`, "1.5", "not_integer", "value", `"1.5"`},
		{"toDate", `{"read":"dd.MM.yyyy"}`, "x", "not_date", "format", "dd.MM.yyyy"},
		{"toBoolean", `{}`, "x", "not_boolean", "value", `"x"`},
		{"toText", `{"values":["a","b"]}`, "x", "not_listed", "values", "a, b"},
		{"toText", `{"maxLength":2}`, "abc", "too_long", "limit", "2"},
		{"toDecimal", `{"scale":1}`, "1.25", "too_precise", "limit", "1"},
		{"toDecimal", `{"max":"9"}`, "10", "out_of_range", "limit", "9"},
	} {
		_, err := mustNew(t, c.factory, c.options)(c.input)
		if e := reject.As(err); e == nil || e.Code != c.code || e.Params(false)[c.name] != c.param {
			t.Errorf("%s %s of %q: got %#v, want %s with %s = %s", c.factory, c.options, c.input, err, c.code, c.name, c.param)
		}
	}
}

func TestUnchangedValuesAreNotCopied(t *testing.T) {
	testkit.Sequential(t)
	for _, c := range []struct {
		factory, options string
		input            any
	}{
		{"toText", `{"maxLength":20}`, "Müller"},
		{"toInteger", `{"decimal":"unknown","guessed":true,"min":"-2147483648","max":"2147483647"}`, "4711"},
		{"toDecimal", `{"decimal":"unknown","scale":2,"zeros":"pad"}`, "-19.90"},
		{"toDecimal", `{"digits":17,"int64":true}`, "19.9"},
		{"toDate", `{}`, "2027-03-01"},
	} {
		convert := mustNew(t, c.factory, c.options)
		if count := testing.AllocsPerRun(100, func() { _, _ = convert(c.input) }); count > 0 {
			t.Errorf("%s %s of %q allocates %v times", c.factory, c.options, c.input, count)
		}
	}
}

func TestDayBetweenYearAndMonth(t *testing.T) {
	t.Parallel()
	const swapped = "f: … is not in the format yyyy-dd-MM, which has the day before the month"
	for _, c := range []struct{ name, read, value, want string }{
		{"toDate", "yyyy-dd-MM", "2027-31-03", "2027-03-31"},
		{"toDate", "yyyy-dd-MM", "2027-04-03", "2027-03-04"},
		{"toDate", "yyyy-dd-mm", "2027-04-03", "2027-03-04"},
		{"toDate", "yyyy-dd-MM", "2027-30-02", "f: … is not a date in the format yyyy-dd-MM"},
		{"toDate", "yyyy-dd-MM", "2027-03-31", swapped},
		{"toDate", "yyyy-dd-MM", "2027-4-3", swapped},
		{"toDate", "yyyy-dd-MM", "", "2027-01-02"},
		{"toDate", "yyyy/d/M", "2027/4/3", "2027-03-04"},
		{"toDate", "yyyy/dd/MM", "2027-04-03", "2027-04-03"},
		{"toDate", "dd.yyyy.MM", "04.2027.03", "2027-03-04"},
		{"toDateTime", "yyyy-dd-MM", "2027-04-03T10:30:00+01:00", "2027-03-04T10:30:00+01:00"},
		{"toDateTime", "yyyy-dd-MM HH:mm", "2027-04-03 10:30:15", "2027-03-04T10:30:15Z"},
	} {
		got, err := mustNew(t, c.name, `{"default":"2027-01-02","read":"`+c.read+`"}`)(c.value)
		if reject.Is(err) {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%q as %s: got %q, %v; want %q", c.value, c.read, got, err, c.want)
		}
	}
}

func TestLongOperandIsRejected(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("9", maxOperandLength+1)
	if _, err := Multiply(long, long); !errors.Is(err, SyntaxError{}) {
		t.Errorf("got %v", err)
	}
}

func TestArithmeticIsExact(t *testing.T) {
	t.Parallel()
	random := testkit.Rand(t)
	digits := func() string {
		out := make([]byte, 1+random.IntN(1+random.IntN(14)))
		for i := range out {
			out[i] = "001459"[random.IntN(6)]
		}
		return string(out)
	}
	number := func() (string, *big.Rat) {
		text := []string{"", "-"}[random.IntN(2)] + digits() + []string{"", "." + digits()}[random.IntN(2)]
		exact, _ := new(big.Rat).SetString(text)
		return text, exact
	}
	for range 5000 {
		a, x := number()
		b, y := number()
		if got := CompareNumbers(a, b); got != x.Cmp(y) {
			t.Fatalf("compare %s with %s: got %d", a, b, got)
		}
		check := func(name string, operate func(a, b string) (string, error), want *big.Rat, places int) {
			written := want.FloatString(places)
			if isZero(written) {
				written = strings.TrimPrefix(written, "-")
			}
			if got, err := operate(a, b); got != written || err != nil {
				t.Fatalf("%s %s and %s: got %s (%v), want %s", name, a, b, got, err, written)
			}
		}
		check("add", Add, new(big.Rat).Add(x, y), max(placesOf(a), placesOf(b)))
		check("subtract", Subtract, new(big.Rat).Sub(x, y), max(placesOf(a), placesOf(b)))
		check("multiply", Multiply, new(big.Rat).Mul(x, y), placesOf(a)+placesOf(b))
		places := random.IntN(4)
		check("round", func(a, _ string) (string, error) { return Divide(a, "1", places) }, x, places)
		if y.Sign() != 0 {
			check("divide", func(a, b string) (string, error) { return Divide(a, b, 2) }, new(big.Rat).Quo(x, y), 2)
		}
	}
}

func FuzzConverters(f *testing.F) {
	for _, seed := range []string{"1.234,50-", "1e-999", "2027-03-28T02:30:00", "31.12.9999 11:59 PM", "20270101120000.5+0100", "\xed\xa0\xbd", `\u12`} {
		f.Add(seed, "0.5")
	}
	all := []Converter{
		mustNew(f, "toDecimal", `{"decimal":"comma","round":2,"scale":2,"zeros":"pad","digits":7,"as":"number"}`),
		mustNew(f, "toInteger", `{"decimal":"point","scale":-2,"guessed":true,"max":"99"}`),
		mustNew(f, "toText", `{"kind":"set","values":["a","ß"],"maxLength":2}`),
		mustNew(f, "toDate", `{"read":"hl7","write":"dd.MM.yy"}`),
		mustNew(f, "toTime", `{"read":"HHmm","truncate":1}`),
		mustNew(f, "toDateTime", `{"read":"dd.MM.yyyy","zone":"Europe/Berlin","localZone":"Asia/Kolkata","unique":true}`),
		mustNew(f, "toJson", `{}`),
	}
	f.Fuzz(func(t *testing.T, a, b string) {
		for _, convert := range all {
			result, err := convert(a)
			if _, invalid := value.Parse(value.Append(nil, result)); invalid != nil || err != nil && !reject.Is(err) {
				t.Errorf("%q gives %v, %v", a, result, err)
			}
		}
		for _, valueType := range []string{"text", "datetime"} {
			less := Comparison("less", valueType)
			isLess, _ := less(a, b)
			if isGreater, _ := less(b, a); isLess && isGreater {
				t.Errorf("%q and %q are each less than the other as %s", a, b, valueType)
			}
		}
	})
}
