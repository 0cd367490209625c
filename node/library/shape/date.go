package shape

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"
)

// DateFormat is an order and spelling of day, month and year. The zero value is no format.
type DateFormat struct{ layout string }

var (
	datePattern = regexp.MustCompile(strings.NewReplacer("D", "d{1,2}", "M", "m{1,4}", "Y", "(yy|yyyy)", "_", "[-./, ]{0,2}").
			Replace(`(?i)^(D_M_Y|M_D_Y|Y_M_D)\.?$`))
	// timeOfDay matches the end of a timestamp: hours, minutes, seconds, fraction, AM or PM, offset.
	timeOfDay = regexp.MustCompile(`(?i)(?:T|,? +)(\d{1,2}):(\d\d)(?::(\d\d)(?:[.,](\d+))?)? ?([AP]M)? ?(Z|UTC|[-+]\d\d(?::?\d\d)?)?$`)
	dateLike  = regexp.MustCompile(`^(\d{1,4}[-./ ]+(\d{1,2}|\pL{3,9})[-./, ]+\d{1,4}\.?|\pL{3,9} \d{1,2},? \d{4}|\d{8}|\d{6})$`)
	isoLike   = regexp.MustCompile(`^\d{4}-\d{1,2}-\d{1,2}$`)
)

// ParseDateFormat reads a pattern such as dd.MM.yyyy, MM/dd/yy, dd-MMM-yyyy or yyyyMMdd, in upper
// or lower case. Month names are English, and two-digit years are 1969 to 2068. An empty pattern
// gives the zero value.
func ParseDateFormat(pattern string) (DateFormat, error) {
	if pattern == "" {
		return DateFormat{}, nil
	}
	if !datePattern.MatchString(pattern) {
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

// dateTime reads a timestamp with an offset and returns it as RFC 3339.
func (n Notation) dateTime(word string) (string, bool) {
	if len(word) >= len("2006-01-02T15:04:05Z") && word[10]|0x20 == 't' && word[16] == ':' && word[19] != ',' {
		if last := word[len(word)-1] | 0x20; last == 'z' && isDigit(word[len(word)-2]) || word[len(word)-3] == ':' && isDigit(word[len(word)-7]) {
			return word, true // the validator checks the ranges
		}
	}
	m := timeOfDay.FindStringSubmatch(word)
	if m == nil || m[6] == "" {
		return "", false
	}
	day, ok := n.date(word[:len(word)-len(m[0])])
	layout := "15:04:05"
	if m[5] != "" {
		layout = "3:04:05PM"
	}
	clock, err := time.Parse(layout, m[1]+":"+m[2]+":"+cmp.Or(m[3], "00")+strings.ToUpper(m[5]))
	fraction, offset := m[4], "Z"
	if fraction != "" {
		fraction = "." + fraction
	}
	if m[6][0] == '+' || m[6][0] == '-' {
		offset = m[6][:3] + ":" + cmp.Or(strings.TrimPrefix(m[6][3:], ":"), "00")
	}
	return day + "T" + clock.Format(time.TimeOnly) + fraction + offset, ok && err == nil
}

// explainDate says why a word is not a date, or not a timestamp, in this notation.
func (n Notation) explainDate(word string, withTime bool) Mismatch {
	example := time.Date(2026, time.November, 23, 0, 0, 0, 0, time.UTC).Format(cmp.Or(n.Dates.layout, time.DateOnly))
	m, day := mismatch(word, "a date", example), word
	clock := timeOfDay.FindStringSubmatch(word)
	if clock != nil {
		day = word[:len(word)-len(clock[0])]
	}
	if withTime {
		example += " 10:00:00+01:00"
		m = mismatch(word, "a date and time", example)
	}
	switch _, ok := n.date(day); {
	case ok && withTime && clock != nil && clock[6] == "":
		m.Message = "has no UTC offset; expected a date and time such as " + example
	case !ok && dateLike.MatchString(day) && !isoLike.MatchString(day):
		m.Option = DatesOption
	}
	return m
}
