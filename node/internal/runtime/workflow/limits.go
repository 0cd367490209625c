package workflow

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
	"signalbox.internal/odb/timetable"
)

// A history must fit into a VM, and the cost of replaying it is quadratic.
const (
	maxValue    = 256 << 10
	maxHistory  = 1 << 20
	maxEntries  = 1000 // requests and signals
	maxParallel = 64
	maxAttempts = 1000
	maxDuration = 366 * 24 * time.Hour
	maxText     = 2000 // bytes of an error message
)

// checkName validates the ID of a run or signal, or the name of a step or signal.
func checkName(what, name string) error {
	switch {
	case name == "":
		return fmt.Errorf("%s is required", what)
	case len(name) > odb.MaxWorkflowName:
		return fmt.Errorf("%s has %d bytes, but the limit is %d", what, len(name), odb.MaxWorkflowName)
	case !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl):
		return fmt.Errorf("%s must be text without control characters", what)
	}
	return nil
}

func checkSignalName(name string) error {
	if strings.Contains(name, ",") {
		return fmt.Errorf("the signal name %.50q must not contain a comma", name)
	}
	return checkName("the name of a signal", name)
}

// sizeError reports a value or a history above its limit.
type sizeError string

func (e sizeError) Error() string { return string(e) }

// checkValue validates JSON that is about to be stored. It can be empty.
func checkValue(what string, value []byte) error {
	switch {
	case len(value) > maxValue:
		return sizeError(fmt.Sprintf("%s has %d bytes, but the limit is %d; store large data elsewhere and pass a reference to it", what, len(value), maxValue))
	case len(value) > 0 && (!json.Valid(value) || !json.Valid(fmt.Appendf(nil, "[[[[%s]]]]", value))): // it is stored inside other JSON
		return fmt.Errorf("%s is not valid JSON, or is nested too deeply", what)
	case service.HasBlob(value):
		return fmt.Errorf("%s contains a blob, which exists only during its call; write it to a file and pass the path", what)
	}
	return nil
}

// checkCapacity returns an error if the history cannot grow by that much.
func (r *run) checkCapacity(entries, bytes int) error {
	const advice = "; use smaller values, or w.restart in loops"
	if entries > 0 && r.Requests+r.Signals+entries > maxEntries {
		return sizeError(fmt.Sprintf("the history has reached its limit of %d steps, waits and signals"+advice, maxEntries))
	}
	if r.Bytes+bytes > maxHistory {
		return sizeError(fmt.Sprintf("the history needs %d bytes, but the limit is %d"+advice, r.Bytes+bytes, maxHistory))
	}
	return nil
}

// usage returns how much of the history's capacity is used, in percent.
func (r *run) usage() int {
	return max((r.Requests+r.Signals)*100/maxEntries, r.Bytes*100/maxHistory)
}

func parseDuration(what, text string) (time.Duration, error) {
	d, err := timetable.ParseDuration(text)
	if err != nil {
		return 0, fmt.Errorf("%s is invalid: %w", what, err)
	}
	if d > maxDuration {
		return 0, fmt.Errorf("%s is %s, but the limit is 366 days", what, text)
	}
	return d, nil
}
