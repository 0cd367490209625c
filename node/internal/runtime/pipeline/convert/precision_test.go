package convert

import "testing"

func TestPrecisionFindsLosses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		precision  Precision
		fits, lost []string
	}{
		"two places": {
			Precision{Kind: "number", Scale: new(2)},
			[]string{"", "7", "-2.50", "2.5000", " 1.25 ", "125e-2", "0.30000000000000004", "0.09999999999999432", "-2.7755575615628914e-17", "NaN", "1,234"},
			[]string{"0.0049", "-.001", "1e-3", "1.00000001", "0.3333333333333333", "1234567890123.4567"},
		},
		"integer":  {Precision{Kind: "number", Scale: new(0)}, []string{"3", "3.0", "1e3"}, []string{"2.5", "25E-1"}},
		"hundreds": {Precision{Kind: "number", Scale: new(-2)}, []string{"0", "1200"}, []string{"1250", "100.5"}},
		"32 bits": {
			Precision{Kind: "number", Bits: 32},
			[]string{"0.0000000", "19.99", "1.2345678", "16777216", "0.10000000149011612", "0.30000000000000004"},
			[]string{"52.52000661", "16777217", "0.3333333333333333", "1e400"},
		},
		"64 bits": {
			Precision{Kind: "number", Bits: 64},
			[]string{"0.30000000000000004", "0.10000000000000001", "1e300"},
			[]string{"9007199254740993", "0.33333333333333333333"},
		},
		"SQLite": {Precision{Kind: "number", Bits: 64, Int64: true}, []string{"9007199254740993"}, []string{"12345678901234567891"}},
		"date": {
			Precision{Kind: "date"},
			[]string{"2027-01-01", "20270101", "2027-01-01T00:00:00+01:00", "2027-01-01 00:00:00.000", "2027-01-01+02:00", "20270101000000", "infinity"},
			[]string{"2027-01-01T23:30:00Z", "1.1.2027 0:01", "2027-01-01 00:00:00.5", "202701012330"},
		},
		"milliseconds": {
			Precision{Kind: "datetime", Scale: new(3)},
			[]string{"2027-01-01", "2027-01-01T10:00:00.123000+01:00", "01.02.2027 10:00"},
			[]string{"2027-01-01 10:00:00.1234", "20270101100000.1234"},
		},
		"time": {Precision{Kind: "time", Scale: new(0)}, []string{"10:00", "-838:00:00", "10:00:00.0"}, []string{"10:00:00.5", "2027-01-01 10:00:00"}},
	} {
		for _, word := range c.fits {
			if loss := c.precision.Loss(word); loss != "" {
				t.Errorf("%s: %q has the loss %q, want none", name, word, loss)
			}
		}
		for _, word := range c.lost {
			if c.precision.Loss(word) == "" {
				t.Errorf("%s: %q has no loss, want one", name, word)
			}
		}
	}
}

func FuzzPrecision(f *testing.F) {
	f.Add("-1.25e-3", int8(2))
	f.Add("2027-01-01T10:00:00.5Z", int8(-1))
	f.Fuzz(func(_ *testing.T, word string, scale int8) {
		for _, kind := range []string{"number", "date", "time", "datetime"} {
			Precision{Kind: kind, Scale: new(int(scale)), Bits: 32}.Loss(word)
		}
	})
}

func BenchmarkPrecision(b *testing.B) {
	number, instant := Precision{Kind: "number", Scale: new(2)}, Precision{Kind: "datetime", Scale: new(0)}
	b.ReportAllocs()
	for b.Loop() {
		number.Loss("12345.67")
		instant.Loss("2027-01-01 10:00:00")
	}
}
