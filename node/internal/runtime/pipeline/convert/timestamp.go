package convert

import (
	"time"

	"signalbox.internal/node/internal/runtime/pipeline/reject"
	"signalbox.internal/node/library/dates"
)

const (
	midnight   = "00:00:00"
	daySeconds = 24 * 60 * 60
)

var (
	outsideYears = reject.Reason{Code: "outside_years", Text: cited + "is outside the years 1 to 9999"}
	skippedTime  = reject.Reason{Code: "time_skipped", Text: cited + "does not exist in {zone}, because the clocks skip it; check the time zone"}
)

// timestamp is a valid date and time as written.
type timestamp struct {
	day      string // yyyy-MM-dd
	clock    string // HH:mm:ss
	fraction string // the digits of the second's fraction, without trailing zeros
	offset   string // Z or +02:00; empty for a local time
}

// The instants of the years 1 to 9999, in Unix time.
var (
	firstSecond = time.Date(1, time.January, 1, 0, 0, 0, 0, time.UTC).Unix()
	lastSecond  = time.Date(9999, time.December, 31, 23, 59, 59, 0, time.UTC).Unix()
)

// integerOf reads digits.
func integerOf(digits string) (n int) {
	for i := range len(digits) {
		n = n*10 + int(digits[i]-'0')
	}
	return n
}

// unix returns the seconds since 1970. A local time counts as UTC.
func (t timestamp) unix() int64 {
	year, month, day := integerOf(t.day[:4]), integerOf(t.day[5:7]), integerOf(t.day[8:])
	hour, minute, second := integerOf(t.clock[:2]), integerOf(t.clock[3:5]), integerOf(t.clock[6:])
	seconds := time.Date(year, time.Month(month), day, hour, minute, second, 0, time.UTC).Unix()
	if len(t.offset) <= len("Z") {
		return seconds
	}
	offset := int64(integerOf(t.offset[1:3])*60+integerOf(t.offset[4:])) * 60
	if t.offset[0] == '-' {
		return seconds + offset
	}
	return seconds - offset
}

// unixMilli is like unix, with the first three digits of the fraction.
func (t timestamp) unixMilli() int64 {
	return t.unix()*1000 + int64(integerOf(padEnd(t.fraction, 3)[:3]))
}

// timestampAt is the inverse of unix for a local time or UTC.
func timestampAt(seconds int64, fraction, offset string) (timestamp, error) {
	if seconds < firstSecond || seconds > lastSecond {
		return timestamp{}, because(outsideYears)
	}
	written := time.Unix(seconds, 0).UTC().Format(time.RFC3339)
	return timestamp{day: written[:10], clock: written[11:19], fraction: fraction, offset: offset}, nil
}

// zone converts between local times and instants. An unknown one fails only when a value needs it.
type zone struct {
	name     string
	location *time.Location
	err      error
}

func zoneOf(name string) zone {
	location, err := dates.Zone(name)
	return zone{name, location, err}
}

// offsetAt returns the seconds by which the zone is ahead of UTC at an instant.
func (z zone) offsetAt(seconds int64) int64 {
	_, offset := time.Unix(seconds, 0).In(z.location).Zone()
	return int64(offset)
}

// instant adds the offset to a local time. A skipped time is invalid, and a repeated one is its first occurrence.
func (z zone) instant(t timestamp) (timestamp, error) {
	if t.offset != "" {
		return t, nil
	}
	if z.err != nil {
		return timestamp{}, z.err
	}
	if z.location == time.UTC {
		t.offset = "Z"
		return t, nil
	}
	wall := t.unix()
	for _, nearby := range []int64{wall - daySeconds, wall + daySeconds} {
		offset := z.offsetAt(nearby)
		if z.offsetAt(wall-offset) != offset {
			continue
		}
		if offset%60 != 0 { // RFC 3339 cannot express such a historical offset
			return timestampAt(wall-offset, t.fraction, "Z")
		}
		t.offset = time.Unix(wall-offset, 0).In(z.location).Format("Z07:00")
		return t, nil
	}
	return timestamp{}, because(skippedTime, "zone", z.name)
}

// local returns the local time of an instant.
func (z zone) local(t timestamp) (timestamp, error) {
	if z.err != nil {
		return timestamp{}, z.err
	}
	seconds := t.unix()
	return timestampAt(seconds+z.offsetAt(seconds), t.fraction, "")
}
