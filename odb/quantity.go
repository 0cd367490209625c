package odb

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/odb/bytesize"
	"signalbox.internal/odb/message"
	"signalbox.internal/odb/timetable"
)

var notSize = message.Template{Code: "setting_size", Text: "{value} is not a size; {advice}"}

// Duration is a length of time written as "250ms", "2s" or "1h30m".
type Duration time.Duration

// String formats d in units of at most an hour, which every release reads.
func (d Duration) String() string {
	s := time.Duration(d).String()
	if strings.HasSuffix(s, "m0s") {
		s = s[:len(s)-2]
	}
	if strings.HasSuffix(s, "h0m") {
		s = s[:len(s)-2]
	}
	return s
}

// Std returns d as the standard library's type.
func (d Duration) Std() time.Duration { return time.Duration(d) }

// MarshalJSON writes d as a string.
func (d Duration) MarshalJSON() ([]byte, error) { return json.Marshal(d.String()) }

// UnmarshalJSON reads a string such as "2s".
func (d *Duration) UnmarshalJSON(b []byte) error {
	var s string
	if err := json.Unmarshal(b, &s); err != nil {
		return fmt.Errorf("a duration must be a string such as %q", "2s")
	}
	v, err := ParseDuration(s)
	*d = v
	return err
}

// ParseDuration parses a duration such as "250ms", "1h30m" or "7d"; see [timetable.ParseDuration].
func ParseDuration(s string) (Duration, error) {
	d, err := timetable.ParseDuration(s)
	return Duration(d), err
}

// Size is a number of bytes written as 4096, "64KiB" or "1MiB".
type Size int64

const sizeHint = "use a value such as 4096, 64KiB or 1MiB"

// String writes s in the largest binary unit that divides it.
func (s Size) String() string { return bytesize.Exact(int64(s), "B") }

// MarshalJSON writes s as a string.
func (s Size) MarshalJSON() ([]byte, error) { return json.Marshal(s.String()) }

// UnmarshalJSON reads a number of bytes or a string with a unit.
func (s *Size) UnmarshalJSON(b []byte) error {
	var text string
	if json.Unmarshal(b, &text) != nil {
		text = string(b)
	}
	v, err := ParseSize(text)
	*s = v
	return err
}

// ParseSize reads "1MiB", "500 kB" or a bare number of bytes.
func ParseSize(text string) (Size, error) {
	n, ok := bytesize.Parse(text)
	if !ok {
		return 0, notSize.New("value", strconv.Quote(text), "advice", sizeHint)
	}
	return Size(n), nil
}
