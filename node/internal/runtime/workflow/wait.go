package workflow

import (
	"fmt"
	"strings"
	"time"

	"signalbox.internal/node/wire/workflowapi"
	"signalbox.internal/odb/timetable"
)

// parseDelay is [parseDuration] for a sleep or wait, which a negative duration ends at once.
func parseDelay(what, text string) (time.Duration, error) {
	magnitude, negative := strings.CutPrefix(strings.TrimSpace(text), "-")
	if _, err := timetable.ParseDuration(magnitude); negative && err == nil {
		return 0, nil
	}
	return parseDuration(what, text)
}

// delayUntil returns the duration from now to the argument of w.sleepUntil, or 0 if that has passed.
func delayUntil(text string, now time.Time) (time.Duration, error) {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		at, err = time.Parse(time.DateOnly, text)
	}
	if err != nil {
		return 0, fmt.Errorf("the time to sleep until must be a date, or a time with its UTC offset such as 2030-05-01T09:00:00+02:00, but is %.50q", text)
	}
	if at.Sub(now) > maxDuration {
		return 0, fmt.Errorf("the time to sleep until is %s, but the limit is 366 days from now", text)
	}
	return max(at.Sub(now), 0), nil
}

func (r *run) acceptSleepUntil(e workflowapi.WorkflowEvent, text string) error {
	now := r.now()
	d, err := delayUntil(text, now)
	if err != nil {
		return err
	}
	if err := r.acceptWait(e, nil, new(d.String())); err != nil {
		return err
	}
	r.Wait.Began = now // so that a migration computes the same duration
	return nil
}

func (r *run) acceptWait(e workflowapi.WorkflowEvent, names []string, timeout *string) (err error) {
	if e.Kind == kindWait && (len(names) == 0 || len(names) > maxParallel) {
		return fmt.Errorf("w.wait requires 1 to %d signal names", maxParallel)
	}
	for _, name := range names {
		if err := checkSignalName(name); err != nil {
			return err
		}
	}
	var d time.Duration
	if timeout != nil {
		if d, err = parseDelay("the duration of w."+e.Kind, *timeout); err != nil {
			return err
		}
		r.arm(d)
	}
	e.Began = r.now()
	r.Wait, r.dirty = new(r.numbered(e)), true
	r.Wait.Delay = d
	return nil
}
