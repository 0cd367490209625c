package convert

import (
	"cmp"
	"strings"
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/library/dates"
)

const maxFractionDigits = 9

var (
	notDate        = reject.Reason{Code: "not_date", Text: cited + "is not a date in the format {format}"}
	notDateTime    = reject.Reason{Code: "not_date", Text: cited + "is not a date and time in the format {format}"}
	notTime        = reject.Reason{Code: "not_time", Text: cited + "is not a time such as 14:30:00"}
	outsidePeriod  = reject.Reason{Code: "outside_period", Text: cited + "is not between {min} and {max}"}
	hasTime        = reject.Reason{Code: "date_has_time", Text: cited + "has a time, which a date cannot store; remove it with the function date_part"}
	timeTooPrecise = reject.Reason{
		Code: "time_too_precise",
		Text: cited + "has more than {limit} decimal places of a second; set the field's option round to {limit}",
	}
	repeatedTime = reject.Reason{
		Code: "time_repeated",
		Text: cited + "has the same local time as an earlier instant, because the clocks in {zone} go back; " +
			"a key needs a column with a UTC offset, or the zone UTC",
	}
)

// timestampConverter reads the source's format, ISO 8601 and the dates of mails. It rejects anything else as malformed.
func timestampConverter(o *options, malformed reject.Reason, write func(t timestamp) (string, error)) Converter {
	readSource := readerOf(valueOr(o.Read, ""))
	read := func(word string, from origin) (timestamp, bool, error) {
		if from != fromNothing { // a default is in plain notation
			if t, ok, err := readSource(word); ok || err != nil {
				return t, ok, err
			}
		}
		if t, ok := readPlain(word); ok || len(word) <= 3 || word[3] != ',' {
			return t, ok, nil
		}
		return readMailDate()(word)
	}
	return converter(o, func(word string, from origin) (converted, error) {
		t, ok, err := read(word, from)
		if !ok {
			format := valueOr(o.Read, "ISO 8601")
			if format == "edi" { // users do not choose it by that name
				format = "yyyyMMdd[HHmm[ss]]"
			}
			return converted{}, cmp.Or(err, because(malformed, "format", format))
		}
		result, err := write(t)
		return converted{text: result}, err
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
		return "", because(timeTooPrecise, "limit", scale)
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

// toDate reads a date. A time other than midnight is invalid.
func toDate(o *options) Converter {
	return cached(timestampConverter(o, notDate, func(t timestamp) (string, error) {
		if t.clock != midnight || t.fraction != "" {
			return "", because(hasTime)
		}
		return o.written(t.day, "")
	}))
}

// cached retains the results of a converter for the first short texts, because a file has few distinct days.
func cached(convert Converter) Converter {
	const maxResults, maxLength = 2000, 32
	results := map[string]any{}
	return func(v any) (any, error) {
		text, isText := v.(string)
		if result, ok := results[text]; ok && isText {
			return result, nil
		}
		if !isText || len(text) > maxLength || len(results) == maxResults {
			return convert(v)
		}
		text = strings.Clone(text) // It shares the memory of its input.
		result, err := convert(text)
		if err == nil {
			results[text] = result
		}
		return result, err
	}
}

// withColons turns 1430 into 14:30, and 143000 into 14:30:00.
func withColons(word string) string {
	if s := (scanner{word}); len(s.digits()) >= len("HHmm") {
		word = word[:2] + ":" + word[2:4] + ":" + word[4:]
	}
	return strings.TrimSuffix(word, ":")
}

// toTime reads a time of day without a UTC offset.
func toTime(o *options) Converter {
	read := valueOr(o.Read, "")
	isCompact := read == "hl7" || read == "edi" || read == "HHmm" || read == "HHmmss"
	return converter(o, func(word string, _ origin) (converted, error) {
		if isCompact {
			word = withColons(word)
		}
		t, ok := withClock("2000-01-01", word)
		if !ok || t.offset != "" {
			return converted{}, because(notTime)
		}
		clock, err := o.clockText(t)
		if err == nil && o.Write != "" {
			clock, err = formatDate(t.day+"T"+clock+"Z", o.Write, "")
		}
		return converted{text: clock}, err
	})
}

// toDateTime reads a date and time. The result is in RFC 3339, unless localZone or write is set.
func toDateTime(o *options) Converter {
	source := zoneOf(valueOr(o.Zone, "UTC"))
	if o.LocalZone == "" || hasOffset(o.Write) {
		return timestampConverter(o, notDateTime, o.instantWriter(source))
	}
	target := zoneOf(o.LocalZone)
	return timestampConverter(o, notDateTime, func(given timestamp) (string, error) {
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
		err = because(repeatedTime, "zone", target.name)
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
			return "", because(outsidePeriod, "min", string(o.Min), "max", string(o.Max))
		}
		clock, err := o.clockText(t)
		if err != nil {
			return "", err
		}
		return o.written(t.day+"T"+clock+t.offset, o.LocalZone)
	}
}
