package autobackup

import (
	"time"

	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/odb/backoff"
	"signalbox.internal/odb/timetable"
)

const (
	firstRetry   = time.Minute
	longestRetry = time.Hour
	testEvery    = 7 * 24 * time.Hour
	retestAfter  = 6 * time.Hour // after a test restore that failed or was skipped
)

// nextBackup returns when the next backup is due, or zero if none is. A time in the past means
// that runs were missed; one backup catches up on all of them.
func (s *schedule) nextBackup(now time.Time) time.Time {
	table, _ := timetable.New(s.S.Rule())
	if !s.S.Enabled || s.paused || table == nil {
		return time.Time{}
	}
	from, retry := plausible(s.Updated, now), time.Time{}
	if s.Last != nil {
		from = instant.Latest(from, plausible(s.Last.At, now))
	}
	if s.Failures > 0 {
		failed := plausible(s.FailedAt, now)
		from = instant.Latest(from, failed)
		retry = failed.Add(backoff.Policy{First: firstRetry, Max: longestRetry}.Delay(min(s.Failures-1, 16)))
	}
	next, ok := table.Next(from)
	if !ok {
		return retry
	}
	return instant.Earliest(next, retry)
}

// plausible replaces a time that a wrong clock has recorded, and that would postpone all backups.
func plausible(t, now time.Time) time.Time {
	if t.After(now.Add(time.Hour)) {
		return now.AddDate(-1, 0, 0)
	}
	return t
}

// testIsCurrent reports whether a test restore has passed within the last week.
func (s *schedule) testIsCurrent(now time.Time) bool {
	return s.Test != nil && s.Test.Error == "" && now.Sub(plausible(s.Test.At, now)) < testEvery
}

// nextTest returns when the newest backup is tested without writing a new one, or zero if it is
// not. After a change of the definition, the file may have another location or passphrase, so the
// test waits for the next backup.
func (s *schedule) nextTest(now time.Time) time.Time {
	switch {
	case !s.S.Enabled || s.paused || s.Last == nil || s.DefinitionVersion != s.Version:
		return time.Time{}
	case s.Test == nil:
		return plausible(s.Last.At, now)
	case s.Test.Error != "":
		return plausible(s.Test.At, now).Add(retestAfter)
	}
	return plausible(s.Test.At, now).Add(testEvery)
}
