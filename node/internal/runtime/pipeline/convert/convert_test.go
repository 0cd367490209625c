package convert

import (
	"encoding/json"
	"errors"
	"math/big"
	"slices"
	"strings"
	"testing"

	"signalbox.internal/build/testkit"
)

// The results of all functions are pinned by TestRecordedConversions of the package quickjs.

func mustNew(tb testing.TB, spec string) Function {
	tb.Helper()
	f, err := New(spec)
	if err != nil {
		tb.Fatal(err)
	}
	return f
}

func TestInvalidSpecs(t *testing.T) {
	t.Parallel()
	for spec, want := range map[string]string{
		`{"name":"toMoney"}`:                          `unknown function "toMoney"`,
		`{"name":"toText","options":{"values":true}}`: "invalid options of toText",
	} {
		if _, err := New(spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", spec, err, want)
		}
	}
}

func TestRejectionHidesContent(t *testing.T) {
	t.Parallel()
	_, err := mustNew(t, `{"name":"toInteger"}`)(Arguments{text("secret")})
	if err == nil || err.Error() != "… is not a number" {
		t.Errorf("got %v", err)
	}
}

func TestDayBetweenYearAndMonth(t *testing.T) {
	t.Parallel()
	const swapped = "… is not in the format yyyy-dd-MM, which has the day before the month"
	for _, c := range []struct{ name, read, value, want string }{
		{"toDate", "yyyy-dd-MM", "2027-31-03", "2027-03-31"},
		{"toDate", "yyyy-dd-MM", "2027-04-03", "2027-03-04"},
		{"toDate", "yyyy-dd-mm", "2027-04-03", "2027-03-04"},
		{"toDate", "yyyy-dd-MM", "2027-30-02", "… is not a date in the format yyyy-dd-MM"},
		{"toDate", "yyyy-dd-MM", "2027-03-31", swapped},
		{"toDate", "yyyy-dd-MM", "2027-4-3", swapped},
		{"toDate", "yyyy-dd-MM", "", "2027-01-02"},
		{"toDate", "yyyy/d/M", "2027/4/3", "2027-03-04"},
		{"toDate", "yyyy/dd/MM", "2027-04-03", "2027-04-03"},
		{"toDate", "dd.yyyy.MM", "04.2027.03", "2027-03-04"},
		{"toDateTime", "yyyy-dd-MM", "2027-04-03T10:30:00+01:00", "2027-03-04T10:30:00+01:00"},
		{"toDateTime", "yyyy-dd-MM HH:mm", "2027-04-03 10:30:15", "2027-03-04T10:30:15Z"},
	} {
		got, err := mustNew(t, `{"name":"`+c.name+`","options":{"default":"2027-01-02","read":"`+c.read+`"}}`)(Arguments{text(c.value)})
		if errors.As(err, new(Rejection)) {
			got.Text = err.Error()
		}
		if got.Text != c.want {
			t.Errorf("%q as %s: got %q, %v; want %q", c.value, c.read, got.Text, err, c.want)
		}
	}
}

func TestLongOperandIsRejected(t *testing.T) {
	t.Parallel()
	long := text(strings.Repeat("9", maxOperandLength+1))
	if _, err := mustNew(t, `{"name":"multiply"}`)(Arguments{long, long}); !errors.Is(err, SyntaxError{}) {
		t.Errorf("got %v", err)
	}
}

func TestArithmeticIsExact(t *testing.T) {
	t.Parallel()
	random := testkit.Rand(t)
	digits := func() string {
		out := make([]byte, 1+random.IntN(14))
		for i := range out {
			out[i] = "0019"[random.IntN(4)]
		}
		return string(out)
	}
	number := func() (string, *big.Rat) {
		value := []string{"", "-"}[random.IntN(2)] + digits() + []string{"", "." + digits()}[random.IntN(2)]
		exact, _ := new(big.Rat).SetString(value)
		return value, exact
	}
	for range 5000 {
		a, x := number()
		b, y := number()
		if got := compareNumbers(a, b); got != x.Cmp(y) {
			t.Fatalf("compare %s with %s: got %d", a, b, got)
		}
		check := func(name string, operate operator, want *big.Rat, places int) {
			written := want.FloatString(places)
			if isZero(written) {
				written = strings.TrimPrefix(written, "-")
			}
			if got, err := operate(a, b); got != written || err != nil {
				t.Fatalf("%s %s and %s: got %s (%v), want %s", name, a, b, got, err, written)
			}
		}
		check("add", add, new(big.Rat).Add(x, y), max(placesOf(a), placesOf(b)))
		check("subtract", subtract, new(big.Rat).Sub(x, y), max(placesOf(a), placesOf(b)))
		check("multiply", multiply, new(big.Rat).Mul(x, y), placesOf(a)+placesOf(b))
		if y.Sign() != 0 {
			check("divide", func(a, b string) (string, error) { return divide(a, b, 2) }, new(big.Rat).Quo(x, y), 2)
		}
	}
}

func FuzzFunctions(f *testing.F) {
	for _, seed := range []string{"1.234,50-", "1e-999", "2027-03-28T02:30:00", "31.12.9999 11:59 PM", "20270101120000.5+0100", "\xed\xa0\xbd", `\u12`} {
		f.Add(seed, "0.5")
	}
	var all []Function
	for _, spec := range []string{
		`{"name":"toDecimal","options":{"decimal":"comma","round":2,"scale":2,"zeros":"pad","digits":7,"as":"number"}}`,
		`{"name":"toInteger","options":{"decimal":"point","scale":-2,"guessed":true,"max":"99"}}`,
		`{"name":"toText","options":{"kind":"set","values":["a","ß"],"maxLength":2}}`,
		`{"name":"toDate","options":{"read":"hl7","write":"dd.MM.yy"}}`,
		`{"name":"toTime","options":{"read":"HHmm","truncate":1}}`,
		`{"name":"toDateTime","options":{"read":"dd.MM.yyyy","zone":"Europe/Berlin","localZone":"Asia/Kolkata","unique":true}}`,
		`{"name":"comparison","options":{"is":"less","type":"datetime"}}`,
		`{"name":"comparison","options":{"is":"less"}}`,
	} {
		all = append(all, mustNew(f, spec))
	}
	for _, function := range functions {
		all = append(all, function)
	}
	f.Fuzz(func(t *testing.T, a, b string) {
		if units := codeUnits(a); !slices.Equal(codeUnits(unquote(quote(a))), units) {
			t.Errorf("%q changes in JSON", a)
		}
		for _, function := range all {
			if result, err := function.CallJSON("[" + quote(a) + "," + quote(b) + `,["2"]]`); err == nil && !json.Valid([]byte(result)) {
				t.Errorf("%q and %q give %s", a, b, result)
			}
		}
	})
}
