package convert

import (
	"cmp"
	"strings"
	"time"

	"signalbox.internal/node/library/dates"
)

const maxFractionDigits = 9

var compactClock = lazyPattern(`^(\d\d)(\d\d)`)

// timestampConverter reads the source's format, ISO 8601 and the dates of mails. expected names the type in a rejection.
func timestampConverter(o *options, expected string, write func(t timestamp) (string, error)) Function {
	readSource, readMail := readerOf(valueOr(o.Read, "")), byPattern("rfc1123")
	read := func(word string, origin Kind) (timestamp, bool, error) {
		if origin != Undefined { // a default is in plain notation
			if t, ok, err := readSource(word); ok || err != nil {
				return t, ok, err
			}
		}
		if t, ok := readPlain(word); ok || len(word) <= 3 || word[3] != ',' {
			return t, ok, nil
		}
		return readMail(word)
	}
	return converter(o, func(word string, origin Kind) (Value, error) {
		t, ok, err := read(word, origin)
		if !ok {
			return Value{}, cmp.Or(err, unconvertiblef("is not %s in the format %s", expected, valueOr(o.Read, "ISO 8601")))
		}
		result, err := write(t)
		return text(result), err
	})
}

// clockText returns the time of day with the decimal places that the target stores.
func (o *options) clockText(t timestamp) (string, error) {
	count := max(min(valueOr(o.Truncate, maxFractionDigits), len(t.fraction)), 0)
	digits := strings.TrimRight(t.fraction[:count], "0")
	if digits == "" {
		return t.clock, nil
	}
	if scale := valueOr(o.Scale, maxFractionDigits); len(digits) > scale {
		return "", unconvertiblef("has more than %d decimal places of a second; set the field's option round to %[1]d", scale)
	}
	return t.clock + "." + digits, nil
}

// formatDate writes a value in a zone or, without one, with its own offset.
func formatDate(value, pattern, zoneName string) (formatted string, err error) {
	var location *time.Location
	if zoneName != "" {
		if location, err = dates.Zone(zoneName); err != nil {
			return "", err
		}
	}
	t, err := dates.Instant(value, location)
	if err != nil {
		return "", err
	}
	return dates.Format(t, pattern)
}

// written applies the option write.
func (o *options) written(value, zoneName string) (string, error) {
	if o.Write == "" {
		return value, nil
	}
	return formatDate(value, o.Write, zoneName)
}

func toDate(o *options) Function {
	return cached(timestampConverter(o, "a date", func(t timestamp) (string, error) {
		if t.clock != midnight || t.fraction != "" {
			return "", unconvertible("has a time, which a date cannot store; remove it with the function date_part")
		}
		return o.written(t.day, "")
	}))
}

// cached retains the results of a converter for the first short values, because a file has few distinct days.
func cached(convert Function) Function {
	const maxResults, maxLength = 2000, 32
	results := map[Value]Value{}
	return func(args Arguments) (Value, error) {
		value := args.at(0)
		if result, ok := results[value]; ok {
			return result, nil
		}
		result, err := convert(args)
		if err == nil && len(results) < maxResults && len(value.Text) <= maxLength {
			results[value] = result
		}
		return result, err
	}
}

func toTime(o *options) Function {
	read := valueOr(o.Read, "")
	isCompact := read == "hl7" || read == "HHmm" || read == "HHmmss"
	return converter(o, func(word string, _ Kind) (Value, error) {
		if isCompact {
			word = strings.TrimSuffix(compactClock().ReplaceAllString(word, "$1:$2:"), ":")
		}
		t, ok := withClock("2000-01-01", word)
		if !ok || t.offset != "" {
			return Value{}, unconvertible("is not a time such as 14:30:00")
		}
		clock, err := o.clockText(t)
		if err == nil && o.Write != "" {
			clock, err = formatDate(t.day+"T"+clock+"Z", o.Write, "")
		}
		return text(clock), err
	})
}

func toDateTime(o *options) Function {
	source := zoneOf(valueOr(o.Zone, "UTC"))
	if o.LocalZone == "" || hasOffset(o.Write) {
		return timestampConverter(o, "a date and time", o.instantWriter(source))
	}
	target := zoneOf(o.LocalZone)
	return timestampConverter(o, "a date and time", func(given timestamp) (string, error) {
		t, err := o.localTime(given, source, target)
		if err != nil {
			return "", err
		}
		clock, err := o.clockText(t)
		if err != nil {
			return "", err
		}
		return o.written(t.day+" "+clock, "")
	})
}

// localTime returns the time in the target's zone.
func (o *options) localTime(given timestamp, source, target zone) (timestamp, error) {
	if given.offset == "" && source.name == target.name {
		return given, nil
	}
	instant, err := source.instant(given)
	if err != nil {
		return timestamp{}, err
	}
	local, err := target.local(instant)
	if err != nil || !o.Unique {
		return local, err
	}
	first, err := target.instant(local)
	if err == nil && first.unix() != instant.unix() {
		err = unconvertiblef("has the same local time as an earlier instant, because the clocks in %s go back; "+
			"a key needs a column with a UTC offset, or the zone UTC", target.name)
	}
	return local, err
}

// instantWriter returns the function that writes a time with its offset.
func (o *options) instantWriter(source zone) func(given timestamp) (string, error) {
	earliest, hasMin := readPlain(string(o.Min))
	latest, hasMax := readPlain(string(o.Max))
	return func(given timestamp) (string, error) {
		t, err := source.instant(given)
		if err != nil {
			return "", err
		}
		if hasMin && hasMax && (t.unix()*1000 < earliest.unixMilli() || t.unix()*1000 > latest.unixMilli()) {
			return "", unconvertiblef("is not between %s and %s", o.Min, o.Max)
		}
		clock, err := o.clockText(t)
		if err != nil {
			return "", err
		}
		return o.written(t.day+"T"+clock+t.offset, o.LocalZone)
	}
}
