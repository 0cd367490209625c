package shape

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/library/dates"
)

// DateFormat is an order and spelling of day, month and year. The zero value is no format.
type DateFormat struct{ layout string }

var (
	datePattern = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(strings.NewReplacer("D", "d{1,2}", "M", "m{1,4}", "Y", "(yy|yyyy)", "_", "[-./, ]{0,2}").
			Replace(`(?i)^(D_M_Y|M_D_Y|Y_M_D)\.?$`))
	})
	// timeOfDay matches the end of a timestamp: hours, minutes, seconds, fraction, AM or PM, offset.
	timeOfDay = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?i)(?:T|,? +)(\d{1,2}):(\d\d)(?::(\d\d)(?:[.,](\d+))?)? ?([AP]M)? ?(Z|UTC|[-+]\d\d(?::?\d\d)?)?$`)
	})
	dateLike = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(\d{1,4}[-./ ]+(\d{1,2}|\pL{3,9})[-./, ]+\d{1,4}\.?|\pL{3,9} \d{1,2},? \d{4}|\d{8}|\d{6})$`)
	})
	isoLike = regexp.MustCompile(`^\d{4}-\d{1,2}-\d{1,2}$`)
)

// ParseDateFormat reads a pattern such as dd.MM.yyyy, MM/dd/yy, dd-MMM-yyyy or yyyyMMdd, in upper
// or lower case. Month names are English, and two-digit years are 1969 to 2068. An empty pattern
// gives the zero value.
func ParseDateFormat(pattern string) (DateFormat, error) {
	if pattern == "" {
		return DateFormat{}, nil
	}
	if !datePattern().MatchString(pattern) {
		return DateFormat{}, fmt.Errorf("%q is not a day, month and year without a time, such as dd.MM.yyyy, MM/dd/yyyy or yyyyMMdd", pattern)
	}
	day, month := "2", "1" // one or two digits
	if !strings.ContainsAny(strings.TrimSuffix(pattern, "."), "-./, ") {
		day, month = "02", "01"
	}
	layout := strings.NewReplacer("yyyy", "2006", "yy", "06", "mmmm", "January", "mmm", "Jan", "mm", month, "m", month, "dd", day, "d", day)
	return DateFormat{layout.Replace(strings.ToLower(pattern))}, nil
}

// date reads a date and returns it as ISO 8601.
func (n Notation) date(word string) (string, bool) {
	if n.Dates.layout != "" {
		if t, err := time.Parse(n.Dates.layout, word); err == nil {
			return isoDate(t), true
		}
	}
	t, err := time.Parse("2006-1-2", word)
	if err != nil || len(word) == len(time.DateOnly) {
		return word, err == nil
	}
	return isoDate(t), true
}

// day is date, and also accepts midnight without an offset, which is how pandas and many
// databases write a day.
func (n Notation) day(word string) (string, bool) {
	if day, ok := n.date(word); ok {
		return day, true
	}
	local, offset, ok := n.timestamp(word)
	day, clock, _ := strings.Cut(local, "T")
	return day, ok && offset == "" && strings.Trim(clock, "0:.") == ""
}

// isoDate is t.Format(time.DateOnly) for the years 0 to 9999, several times as fast.
func isoDate(t time.Time) string {
	year, month, day := t.Date()
	text := []byte("0000-00-00")
	for at, n := len(text)-1, year*10000+int(month)*100+day; n > 0; at-- {
		if text[at] != '-' {
			text[at], n = "0123456789"[n%10], n/10
		}
	}
	return string(text)
}

// dateTime reads a timestamp with an offset, or in the notation's zone, and returns it as RFC 3339.
func (n Notation) dateTime(word string) (string, bool) {
	if len(word) >= len("2006-01-02T15:04:05Z") && word[10]|0x20 == 't' && word[16] == ':' && word[19] != ',' {
		if last := word[len(word)-1] | 0x20; last == 'z' && isDigit(word[len(word)-2]) || word[len(word)-3] == ':' && isDigit(word[len(word)-7]) {
			return word, true // the validator checks the ranges
		}
	}
	local, offset, ok := n.timestamp(word)
	if offset != "" || n.Zone == nil {
		return local + offset, ok && offset != ""
	}
	if !ok { // a date cell at midnight has no time
		local, ok = n.date(word)
	}
	t, err := dates.Parse(local, "auto", n.Zone)
	if _, seconds := t.Zone(); seconds%60 != 0 { // RFC 3339 cannot express a historical offset
		t = t.UTC()
	}
	return t.Format(time.RFC3339Nano), ok && err == nil
}

// timestamp reads a date and time, and returns it and its offset, if any, as ISO 8601.
func (n Notation) timestamp(word string) (local, offset string, ok bool) {
	m := timeOfDay().FindStringSubmatch(word)
	if m == nil {
		return "", "", false
	}
	day, ok := n.date(word[:len(word)-len(m[0])])
	layout := "15:04:05"
	if m[5] != "" {
		layout = "3:04:05PM"
	}
	clock, err := time.Parse(layout, m[1]+":"+m[2]+":"+cmp.Or(m[3], "00")+strings.ToUpper(m[5]))
	fraction := m[4]
	if fraction != "" {
		fraction = "." + fraction
	}
	switch {
	case m[6] == "":
	case m[6][0] == '+' || m[6][0] == '-':
		offset = m[6][:3] + ":" + cmp.Or(strings.TrimPrefix(m[6][3:], ":"), "00")
	default:
		offset = "Z"
	}
	return day + "T" + clock.Format(time.TimeOnly) + fraction, offset, ok && err == nil
}

// explainDate says why a word is not a date, or not a timestamp, in this notation.
func (n Notation) explainDate(word string, withTime bool) Mismatch {
	example := time.Date(2026, time.November, 23, 0, 0, 0, 0, time.UTC).Format(cmp.Or(n.Dates.layout, time.DateOnly))
	m, day := mismatch(word, "a date", example), word
	clock := timeOfDay().FindStringSubmatch(word)
	if clock != nil {
		day = word[:len(word)-len(clock[0])]
	}
	if withTime {
		example += " 10:00:00+01:00"
		m = mismatch(word, "a date and time", example)
	}
	switch _, ok := n.date(day); {
	case ok && withTime && n.Zone == nil && clock == nil:
		m.Option = ZoneOption
	case ok && withTime && n.Zone == nil && clock[6] == "":
		m.Message, m.Option = "has no UTC offset; expected a date and time such as "+example, ZoneOption
	case ok && !withTime && clock != nil:
		m.Message = "has a time of day or a UTC offset; expected a date such as " + example + "; to accept it, declare the field as a date and time"
	case !ok && dateLike().MatchString(day) && !isoLike.MatchString(day):
		m.Option = DatesOption
	}
	return m
}
