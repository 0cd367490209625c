package odb

import "signalbox.internal/odb/timetable"

// Warning describes a valid schedule that may not mean what its author intended, and is
// empty otherwise.
func (s *JobSpec) Warning() string {
	return timetable.IntervalWarning(s.Interval)
}
