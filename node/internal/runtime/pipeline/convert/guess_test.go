package convert

import "testing"

func TestPrecisionFindsGuesses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		kind, driver   string
		notation       Notation
		clear, guessed []string
	}{
		"date": {
			"datetime", "postgres",
			Notation{},
			[]string{
				"", "2027-03-04", "2027/3/4 10:00", "2027-03-04 10:00:00+01", "0044-03-15 BC", "10000-01-01", "20270304", "20270304T1030", "20270304103000",
				"-infinity", "4 March 2027", "04-MAR-2027", "2027-Mar-04", "Thu Mar 4 10:00:00 UTC 2027", "12/25/2027", "4.4.2027",
			},
			[]string{"03.04.2027", "03/04/27", "25.04.27", "27-03-04", "3 4 2027", "270304", "201203041030", "04-Mar-27", "4 Mar 27 10:00 +0100"},
		},
		"day first":     {"date", "mysql", Notation{DayFirst: true}, []string{"4 Mar 2027"}, []string{"2027-03-04", "20270304"}},
		"time":          {"time", "mysql", Notation{}, []string{"", "10:30", "-838:00:00", "103000.5"}, []string{"1030", "10.30"}},
		"decimal comma": {"number", "sqlite", Notation{Comma: true}, []string{"1250", "7.5", "0.125", "1234.567", "1,5"}, []string{"1.250", " -12.500 "}},
		"money":         {"number", "postgres", Notation{}, []string{"1.250", "$1,250.00"}, []string{"1,25", "1.250,00"}},
		"truncation":    {"number", "mysql", Notation{}, []string{"1.250"}, []string{"1,25", "1,250.00"}},
	} {
		p := Precision{Kind: c.kind, Driver: c.driver}
		for _, word := range c.clear {
			if guess := p.Guess(word, c.notation); guess != "" {
				t.Errorf("%s: %q has the guess %q, want none", name, word, guess)
			}
		}
		for _, word := range c.guessed {
			if p.Guess(word, c.notation) == "" {
				t.Errorf("%s: %q has no guess, want one", name, word)
			}
		}
	}
}
