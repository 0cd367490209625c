package odb

import (
	"cmp"

	"signalbox.internal/odb/timetable"
)

// Warning describes a valid schedule that may not mean what its author intended, and is
// empty otherwise.
func (s *JobSpec) Warning() string {
	return cmp.Or(timetable.CronWarning(s.Cron), timetable.IntervalWarning(s.Interval))
}
