package workflowsim

import (
	"fmt"
	"time"

	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// The runner's limits and defaults.
const (
	maxValue        = 256 << 10
	maxHistory      = 1 << 20
	maxEvents       = 1000
	maxParallel     = 64
	maxWait         = 366 * 24 * time.Hour
	maxRetryDelay   = 5 * time.Minute
	maxOutages      = 24 * 60
	defaultAttempts = 5
)

func parseDuration(what, text string, absent, limit time.Duration) (time.Duration, error) {
	if text == "" {
		return absent, nil
	}
	d, err := timetable.ParseDuration(text)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%s: %w", what, err)
	case d < 0 || d > limit:
		return 0, fmt.Errorf("%s is %s; expected 0 to %d days", what, text, limit/(24*time.Hour))
	}
	return d, nil
}

func checkName(what, name string) error {
	if name == "" || len(name) > odb.MaxWorkflowName {
		return fmt.Errorf("%s has %d bytes; expected 1 to %d", what, len(name), odb.MaxWorkflowName)
	}
	return nil
}

func checkSize(what string, value []byte) error {
	if len(value) > maxValue {
		return fmt.Errorf("%s has %d bytes; the limit is %d KiB", what, len(value), maxValue>>10)
	}
	return nil
}
