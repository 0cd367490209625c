package sql

import (
	"time"

	"github.com/jackc/pgx/v5/pgtype"
)

// timeText is a text that says a time as services and partners write it: RFC
// 3339 with its zone, or (with plain set) a date alone or a date with a time.
// What it becomes is up to the column that it meets.
type timeText struct {
	text  string
	at    time.Time // in the zone of the text; without one in UTC
	plain bool      // the text has no zone
}

// readTime reads a text that is a time and nothing else; false for every other.
func readTime(text string) (timeText, bool) {
	const day = len(time.DateOnly)
	if len(text) < day || len(text) > 40 || text[4] != '-' || text[7] != '-' {
		return timeText{}, false
	}
	if len(text) == day {
		at, err := time.Parse(time.DateOnly, text)
		return timeText{text: text, at: at, plain: true}, err == nil
	}
	if len(text) < len("2006-01-02T15:04:05") || text[day] != 'T' && text[day] != ' ' {
		return timeText{}, false
	}
	iso := text[:day] + "T" + text[day+1:]
	if at, err := time.Parse(time.RFC3339Nano, iso); err == nil {
		return timeText{text: text, at: at}, true
	}
	at, err := time.Parse("2006-01-02T15:04:05.999999999", iso)
	return timeText{text: text, at: at, plain: true}, err == nil
}

// zonedTime is like readTime, but accepts only a time with a zone.
func zonedTime(text string) (timeText, bool) {
	if len(text) < len("2006-01-02T15:04:05Z") {
		return timeText{}, false
	}
	t, ok := readTime(text)
	return t, ok && !t.plain
}

// shifted reports whether the text has a zone other than UTC, so that its fields
// are not those of the instant in UTC.
func (t timeText) shifted() bool {
	_, offset := t.at.Zone()
	return offset != 0
}

// The driver of PostgreSQL asks a parameter for the form that its type has, which
// the prepared statement tells. Where it asks for none of these, the server reads
// the text itself.

// TextValue gives the text as it was written.
func (t timeText) TextValue() (pgtype.Text, error) {
	return pgtype.Text{String: t.text, Valid: true}, nil
}

// TimestampValue gives the fields in UTC: a column without a zone counts as UTC.
func (t timeText) TimestampValue() (pgtype.Timestamp, error) {
	return pgtype.Timestamp{Time: t.at.UTC(), Valid: true}, nil
}

// TimestamptzValue gives the instant.
func (t timeText) TimestamptzValue() (pgtype.Timestamptz, error) {
	return pgtype.Timestamptz{Time: t.at, Valid: true}, nil
}

// TimeValue gives the clock as it was written.
func (t timeText) TimeValue() (pgtype.Time, error) {
	clock := time.Duration(t.at.Hour())*time.Hour + time.Duration(t.at.Minute())*time.Minute + time.Duration(t.at.Second())*time.Second
	return pgtype.Time{Microseconds: clock.Microseconds() + int64(t.at.Nanosecond()/1000), Valid: true}, nil
}

// DateValue gives the day as it was written.
func (t timeText) DateValue() (pgtype.Date, error) {
	return pgtype.Date{Time: t.at, Valid: true}, nil
}
