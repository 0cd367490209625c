package timetable

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"signalbox.internal/odb/message"
)

var notDuration = message.Template{Code: "setting_duration", Text: "{value} is not a duration; {advice}"}

// fractions are the units below one second; [units] has the others.
var fractions = map[string]time.Duration{
	"ms": time.Millisecond, "us": time.Microsecond, "µs": time.Microsecond, "μs": time.Microsecond, "ns": time.Nanosecond,
}

const numberPattern = `([0-9]+[.]?[0-9]*|[.][0-9]+)`

var (
	durationPart = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^` + numberPattern + `\s*(\pL+)\s*`)
	})
	leadingM = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[\s+0-9.]+M(\PL|$)`) })
)

// ParseDuration parses a non-negative duration such as "250ms", "1.5h", "7d" or
// "2 weeks 3 days". A day is 24 hours. It rejects "1M", which could mean a month.
func ParseDuration(text string) (time.Duration, error) {
	d, err := time.ParseDuration(text)
	if err != nil {
		plain := strings.TrimSpace(text)
		rest, negative := strings.CutPrefix(plain, "-")
		if !negative {
			rest = strings.TrimPrefix(plain, "+")
		}
		var ok bool
		if d, _, ok = sumParts(rest); !ok || leadingM().MatchString(plain) {
			return 0, badDuration(text)
		}
		if negative {
			d = -d
		}
	}
	if d < 0 {
		return 0, fmt.Errorf("the duration %q is negative", clip(text))
	}
	return d, nil
}

// sumParts adds up numbers with units. days reports whether any were days or weeks.
func sumParts(text string) (sum time.Duration, days, ok bool) {
	const longest = 200 // bytes
	if text == "" || len(text) > longest {
		return 0, false, false
	}
	for text != "" {
		part := durationPart().FindStringSubmatch(text)
		if part == nil {
			return 0, false, false
		}
		text = text[len(part[0]):]
		name := strings.ToLower(part[2])
		unit := max(fractions[name], time.Duration(units[name])*time.Second)
		length, ok := scale(part[1], unit)
		if !ok || length > math.MaxInt64-sum {
			return 0, false, false
		}
		sum += length
		days = days || length > 0 && unit >= day*time.Second
	}
	return sum, days, true
}

// scale multiplies a unit by a decimal number; false if the unit is zero or on overflow.
func scale(number string, unit time.Duration) (time.Duration, bool) {
	whole, fraction, _ := strings.Cut(number, ".")
	n, err := strconv.ParseInt("0"+whole, 10, 64)
	if err != nil || unit == 0 || n >= math.MaxInt64/int64(unit) {
		return 0, false
	}
	part, err := strconv.ParseFloat("0."+fraction, 64)
	return time.Duration(n)*unit + time.Duration(math.Round(part*float64(unit))), err == nil
}

// DurationHint is the advice for input that does not resemble a duration.
const DurationHint = "use a value such as 250ms, 2s, 1h30m or 7d"

func badDuration(text string) error {
	advice := durationAdvice(text)
	switch {
	case advice != "":
	case leadingM().MatchString(text):
		advice = "M could mean minutes or months, so use m for minutes, or days such as 30d"
	case mentionsMonths(text):
		advice = "months and years vary in length, so use days, such as 30d"
	default:
		advice = DurationHint
	}
	return notDuration.New("value", strconv.Quote(clip(text)), "advice", advice)
}

// durationAdvice returns the correction for a common mistake, or "".
func durationAdvice(text string) string {
	word := strings.ToLower(strings.Trim(text, " @"))
	if meant := map[string]string{"minutely": "1m", "hourly": "1h", "daily": "1d", "nightly": "1d", "weekly": "1w"}[word]; meant != "" {
		return "use " + meant
	}
	if strings.Contains(text, ",") {
		return "write it without a comma, such as 1.5h or 1h30m"
	}
	return ""
}

var monthsOrYears = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?i)(^|\PL)(mo|y|annual|quarter)`) })

func mentionsMonths(text string) bool { return monthsOrYears().MatchString(text) }

// DurationPattern returns a regular expression for JSON Schema that matches the durations
// that [ParseDuration] accepts. It does not check their range or exclude "1M".
func DurationPattern() string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(fractions)) {
		names = append(names, anyCase(name))
	}
	for _, name := range slices.Sorted(maps.Keys(units)) {
		names = append(names, anyCase(name))
	}
	return `^([+]?0| *[+]?(([0-9]+([.][0-9]*)?|[.][0-9]+) *(` + strings.Join(names, "|") + `) *)+)$`
}

// anyCase ignores case without a flag, which JSON Schema patterns lack.
func anyCase(word string) string {
	var b strings.Builder
	for _, r := range word {
		if r < 'a' || r > 'z' {
			b.WriteRune(r)
			continue
		}
		fmt.Fprintf(&b, "[%c%c]", r, r-'a'+'A')
	}
	return b.String()
}
