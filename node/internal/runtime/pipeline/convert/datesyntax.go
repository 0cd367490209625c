package convert

import (
	"cmp"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/library/dates"
	"signalbox.internal/node/library/fault"
	"signalbox.internal/node/library/shape"
)

// notInDay has the characters that no format of a day contains.
const notInDay = `":`

// lineClass is the dot of JavaScript's regular expressions.
const lineClass = `[^\n\r\x{2028}\x{2029}]`

var (
	// The groups are hour, minute, second, fraction, A or P, UTC, and the hours and minutes of an offset.
	clockSyntax = lazyPattern(`(?i)^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:[.,](\d{1,9}))?)?(?:` + spaceClass + `?([AP])M)? ?` +
		`(?:(Z|UTC|GMT)|([-+](?:0\d|1[0-5]))(?::?([0-5]\d))?)?$`)
	// The groups are day, and either clock or offset.
	dayAndClockSyntax = lazyPattern(`(?i)^(` + lineClass + `+?)(?:(?:T|,? +)(\d\d?:` + lineClass + `*)|(Z|[-+]\d\d:\d\d))$`)
	unixSyntax        = lazyPattern(`^(\d{1,11}|-\d{5,10})(?:\.(\d{1,9}))?$`) // -1 and -9999 are placeholders
	unixMilliSyntax   = lazyPattern(`^(?:(\d{1,11}|-\d{2,11})(\d{3})|0)$`)

	clockOfPattern    = lazyPattern(` HH?:mm(:ss)?$`)
	quotedInPattern   = lazyPattern(`'[^']*'`)
	swappedISOPattern = lazyPattern(`^yyyy-dd?-MM?$`)

	// isoDays reads a day by the rules of a CSV channel.
	isoDays = sync.OnceValue(func() *shape.Shape { return shape.Of(json.RawMessage(`{"type":["string","null"],"format":"date"}`)) })
)

var dayBeforeMonth = reject.Reason{Code: "day_before_month", Text: cited + "is not in the format {format}, which has the day before the month"}

var readMailDate = sync.OnceValue(func() dateReader { return byPattern("rfc1123") })

// dateReader reads a word in one format. It fails if that format is invalid, or if no other may be tried.
type dateReader func(word string) (t timestamp, ok bool, err error)

// readerOf returns the reader for the option read.
func readerOf(pattern string) dateReader {
	switch pattern {
	case "", "auto":
		return infallible(readPlain)
	case "hl7":
		return infallible(readHL7)
	case "edi":
		return infallible(readEDI)
	case "unix":
		return unixTime(unixSyntax())
	case "unix_ms":
		return unixTime(unixMilliSyntax())
	}
	day := clockOfPattern().ReplaceAllString(pattern, "")
	if !isDayPattern(day) {
		return byPattern(pattern)
	}
	format, err := shape.ParseDateFormat(day)
	if err != nil {
		return byDayPattern(day)
	}
	days := isoDays().In(shape.Notation{Dates: format})
	return infallible(func(word string) (timestamp, bool) { return readDayAndClock(days, word) })
}

// readEDI reads yyyyMMdd, optionally with HHmm or HHmmss. The other lengths can have a year of two digits.
// A year before 1900 shows that the day is first.
func readEDI(word string) (timestamp, bool) {
	if n := len(word); n != 8 && n != 12 && n != 14 || word < "1900" {
		return timestamp{}, false
	}
	return readHL7(word)
}

func infallible(read func(word string) (timestamp, bool)) dateReader {
	return func(word string) (timestamp, bool, error) {
		t, ok := read(word)
		return t, ok, nil
	}
}

// byDayPattern reads a day in an order that a CSV channel lacks, such as yyyy-dd-MM, and an optional time.
func byDayPattern(pattern string) dateReader {
	pattern = strings.ReplaceAll(strings.ToLower(pattern), "m", "M")
	readDate, resemblesISO := byPattern(pattern), swappedISOPattern().MatchString(pattern)
	return func(word string) (timestamp, bool, error) {
		dayText, clock := splitTimestamp(word)
		date, ok, err := readDate(dayText)
		if ok {
			t, ok := withClock(date.day, clock)
			return t, ok, nil
		}
		// Accepting ISO 8601 too would hide that a source's other dates are read with day and month swapped.
		if _, isISO := readPlain(word); isISO && resemblesISO {
			err = because(dayBeforeMonth, "format", pattern)
		}
		return timestamp{}, false, err
	}
}

// isDayPattern reports whether a pattern has a day, a month and a year, and otherwise only punctuation.
func isDayPattern(pattern string) bool {
	lower := strings.ToLower(pattern)
	return strings.Trim(lower, "dmy .,/-") == "" && strings.Contains(lower, "d") && strings.Contains(lower, "m") && strings.Contains(lower, "y")
}

func hasOffset(pattern string) bool {
	letters := quotedInPattern().ReplaceAllString(pattern, "")
	return strings.HasPrefix(letters, "rfc") || strings.ContainsAny(letters, "XxV")
}

// readPlain reads ISO 8601.
func readPlain(word string) (timestamp, bool) {
	if day, clock := splitTimestamp(word); isISODay(day) {
		return withClock(day, clock)
	}
	return readDayAndClock(isoDays(), word)
}

// readDayAndClock reads a day, and an optional time in any common notation.
func readDayAndClock(days *shape.Shape, word string) (timestamp, bool) {
	dayText, clock := splitTimestamp(word)
	day, ok := readDay(days, dayText)
	if !ok {
		return timestamp{}, false
	}
	return withClock(day, clock)
}

// hasUsualLayout reports whether a day of ten characters is followed by T or one space, and then by hours and a colon.
func hasUsualLayout(word string) bool {
	if len(word) <= 13 || word[13] != ':' || word[11] == ' ' {
		return false
	}
	return word[10] == 'T' || word[10] == ' ' && word[9] >= '0'
}

func splitTimestamp(word string) (day, clock string) {
	const dayLength, maxLength = 10, 79
	if hasUsualLayout(word) {
		return word[:dayLength], word[dayLength+1:]
	}
	if isLonger(word, dayLength) && !isLonger(word, maxLength) {
		if day, clock, ok := cutAtSpace(word); ok {
			return day, clock
		}
		if parts := dayAndClockSyntax().FindStringSubmatch(word); parts != nil {
			return parts[1], cmp.Or(parts[2], midnight+parts[3])
		}
	}
	return word, midnight
}

func readDay(days *shape.Shape, word string) (string, bool) {
	if strings.ContainsAny(word, notInDay) {
		return "", false
	}
	valid := true
	day, _ := days.Convert(word, func(shape.Mismatch) { valid = false }).(string)
	return day, valid && day >= "0001"
}

func withClock(day, word string) (timestamp, bool) {
	if word == midnight {
		return timestamp{day: day, clock: midnight}, true
	}
	if t, ok := scanClock(day, word); ok {
		return t, true
	}
	return matchClock(day, word)
}

func matchClock(day, word string) (timestamp, bool) {
	parts := clockSyntax().FindStringSubmatch(word)
	if parts == nil {
		return timestamp{}, false
	}
	hour := parts[1]
	if half := parts[5]; half != "" {
		n := integerOf(hour)
		if n < 1 || n > 12 {
			return timestamp{}, false
		}
		n %= 12
		if strings.EqualFold(half, "P") {
			n += 12
		}
		hour = strconv.Itoa(n)
	}
	t := timestamp{day: day, clock: zeros(2-len(hour)) + hour + ":" + parts[2] + ":" + cmp.Or(parts[3], "00"), fraction: strings.TrimRight(parts[4], "0")}
	if parts[6] != "" {
		t.offset = "Z"
	} else if parts[7] != "" {
		t.offset = parts[7] + ":" + cmp.Or(parts[8], "00")
	}
	return t, true
}

// readHL7 reads yyyyMMdd[HH[mm[ss[.S]]]][xx].
func readHL7(word string) (timestamp, bool) {
	const dayLength, fullLength = len("yyyyMMdd"), len("yyyyMMddHHmmss")
	s := scanner{word}
	digits := s.digits()
	if len(digits) < dayLength || len(digits) > fullLength || len(digits)%2 != 0 {
		return timestamp{}, false
	}
	rest := s.rest
	if len(digits) == fullLength && s.accept(".") != "" && s.digits() == "" {
		return timestamp{}, false
	}
	if s.accept("-", "+") != "" && len(s.digits()) != len("HHmm") || s.rest != "" {
		return timestamp{}, false
	}
	d := padEnd(digits, fullLength)
	return readPlain(d[:4] + "-" + d[4:6] + "-" + d[6:8] + "T" + d[8:10] + ":" + d[10:12] + ":" + d[12:] + rest)
}

// unixTime reads seconds and their fraction, which are the groups of syntax.
func unixTime(syntax *regexp.Regexp) dateReader {
	return func(word string) (timestamp, bool, error) {
		parts := syntax.FindStringSubmatch(word)
		if parts == nil {
			return timestamp{}, false, nil
		}
		seconds, fraction := int64(nearestFloat(cmp.Or(parts[1], "0"))), strings.TrimRight(parts[2], "0")
		if word[0] == '-' && fraction != "" { // a timestamp's fraction counts forward
			rest := strconv.Itoa(integerOf("1"+zeros(len(fraction))) - integerOf(fraction))
			seconds, fraction = seconds-1, zeros(len(fraction)-len(rest))+rest
		}
		t, err := timestampAt(seconds, fraction, "Z")
		return t, err == nil, err
	}
}

func byPattern(pattern string) dateReader {
	isLocal := !hasOffset(pattern)
	return func(word string) (timestamp, bool, error) {
		parsed, err := dates.Parse(word, pattern, time.UTC)
		if isMalformed(err) {
			return timestamp{}, false, nil
		}
		if err != nil {
			return timestamp{}, false, err
		}
		plain := dates.RFC3339(parsed)
		if isLocal {
			plain = strings.TrimSuffix(plain, "Z")
		}
		t, ok := readPlain(plain)
		return t, ok, nil
	}
}

// isMalformed reports whether the value caused an error of the package dates.
func isMalformed(err error) bool {
	code := fault.Code(err)
	return code == "date.text" || code == "date.range"
}
