package dates

import (
	"time"

	"signalbox.internal/node/library/fault"
	"signalbox.internal/odb/timezone"
)

// Zone finds a zone by its IANA name or as a fixed offset such as "+02:00"; the empty
// name is UTC. Another name, "Local" too, has code "date.zone".
func Zone(name string) (*time.Location, error) {
	if name == "" || name == "Z" {
		return time.UTC, nil
	}
	if name[0] == '+' || name[0] == '-' {
		r := &reader{text: name}
		if offset, ok := r.offset(); ok && r.end() {
			return fixed(offset), nil
		}
	} else if loc, err := timezone.Load(name); err == nil {
		return loc, nil
	}
	return nil, fault.New("date.zone", "unknown time zone %s", fault.Quote(name))
}

// fixed is the zone of an offset in seconds.
func fixed(offset int) *time.Location {
	if offset == 0 {
		return time.UTC
	}
	return time.FixedZone("", offset)
}
