package convert

import (
	"strings"
	"testing"

	exact "github.com/shopspring/decimal"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/runtime/pipeline/value"
)

// variants returns some words, each with up to two characters replaced, inserted or removed.
func variants(t *testing.T, words ...string) (all []string) {
	t.Helper()
	random, characters := testkit.Rand(t), strings.Split("|0|1|2|3|6|9| |.|,|:|-|+|T|Z|e|P|M", "|")
	for range 20_000 {
		word := words[random.IntN(len(words))]
		for range random.IntN(3) {
			at := random.IntN(len(word))
			word = word[:at] + characters[random.IntN(len(characters))] + word[at+random.IntN(2):]
		}
		all = append(all, word)
	}
	return all
}

func TestCanonicalNumbersAgreeWithTheParser(t *testing.T) {
	t.Parallel()
	accepted := 0
	for _, word := range variants(t, "1234", "-0.50", "12,345", "0,00", "1.250", "-100") {
		for _, mark := range []string{"", "point", "comma", "unknown"} {
			got, ok := readCanonical(word, mark)
			if !ok {
				continue
			}
			accepted++
			if want, err := parseNumber(word, mark); got != want || err != nil || identifierSyntax().MatchString(word) {
				t.Fatalf("%q with the mark %q: got %q, want %q, %v", word, mark, got, want, err)
			}
		}
	}
	if accepted == 0 {
		t.Error("no number took the shortcut")
	}
}

func TestUsualDatesAgreeWithTheGeneralReaders(t *testing.T) {
	t.Parallel()
	var clocks, days, splits int
	for _, word := range variants(t, "9:30", "23:59:59.120Z", "10:00+0530", "00:00:01-15:00", "2028-02-29", "0001-12-31", "3/4/2027 9:30 PM", "01.03.27 10:30:00+01:00") {
		if got, ok := scanClock("day", word); ok {
			clocks++
			if want, _ := matchClock("day", word); got != want {
				t.Fatalf("the time %q: got %v, want %v", word, got, want)
			}
		}
		if isISODay(word) {
			days++
			if want, ok := readDay(isoDays(), word); word != want || !ok {
				t.Fatalf("the day %q: want %q, %t", word, want, ok)
			}
		}
		if day, clock, ok := cutAtSpace(word); ok {
			splits++
			if want := dayAndClockSyntax().FindStringSubmatch(word); want == nil || want[1] != day || want[2] != clock {
				t.Fatalf("%q: got %q and %q, want %q", word, day, clock, want)
			}
		}
	}
	if min(clocks, days, splits) == 0 {
		t.Errorf("%d times, %d days and %d of both took the shortcuts", clocks, days, splits)
	}
}

func TestShortQuotientsEqualLongOnes(t *testing.T) {
	numbers := strings.Fields("1 -1 2 -8 7 0.5 -0.005 2.50 0.001 1249.995 -3.14159 999999999999999999 0.00000000000000001")
	for _, a := range append(numbers, "0", "0.00") {
		for _, b := range numbers {
			for places := -2; places < 22; places++ {
				got, err := Divide(a, b, places)
				want, _ := calculate(a, b, func(x, y exact.Decimal) exact.Decimal { return x.DivRound(y, int32(places)) })
				if got != want || err != nil {
					t.Errorf("%s / %s with %d places: got %s, %v; want %s", a, b, places, got, err, want)
				}
			}
		}
	}
}

func TestPlainNumbersAgreeWithTheGeneralConverter(t *testing.T) {
	t.Parallel()
	words := variants(t, "1234", "-0.50", "0.00000010", "1.250", "-100", "123456789012.345")
	for _, as := range []string{"", "number", "comma"} {
		for _, mark := range []string{"", "point", "comma", "unknown"} {
			for _, isInteger := range []bool{false, true} {
				o := &options{As: as, Decimal: mark, Guessed: true}
				short, general := numberConverter(o, isInteger), anyNumberConverter(o, isInteger)
				for _, word := range words[:2000] {
					for _, v := range []any{word, value.Number(word)} {
						got, err := short(v)
						if want, wantErr := general(v); got != want || (err == nil) != (wantErr == nil) {
							t.Fatalf("%#v as %q with the mark %q: got %#v, %v; want %#v, %v", v, as, mark, got, err, want, wantErr)
						}
					}
				}
			}
		}
	}
}
