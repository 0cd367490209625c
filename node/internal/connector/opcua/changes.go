package opcua

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/platform/instant"
)

// Change is the input of the channel's service.
type Change struct {
	Name string `json:"name" input:"key"`
	reading
	Unit     string    `json:"unit,omitempty" input:"meta"`
	Overflow bool      `json:"overflow,omitempty" input:"loss"`
	Received time.Time `json:"received,omitzero" input:"meta"` // set if Time is implausible, or may precede that of the last reading
}

// maxClockOffset is how far a timestamp can plausibly be from its arrival, in addition to the publishing interval.
const maxClockOffset = 5 * time.Minute

// deliver queues a reading, unless it repeats a bad status or is within the deadband. cause
// explains a status that is not the server's.
func (s *subscriber) deliver(handle int, value *ua.DataValue, cause string) {
	v, now := &s.variables[handle], s.now()
	c := Change{Name: v.name, reading: newReading(v.node, value, now), Unit: s.values[v.name].Unit, Overflow: value.Status&overflowBits == overflowBits}
	c.Error = cmp.Or(c.Error, cause)
	c.removeMarkers(s.markers[v.name])
	s.scale(&c)
	s.checkClock(v, &c, now)
	if c.Overflow {
		s.queue.Gap(s.heard, now, "the server's queue overflowed")
	}
	if v.hasValue = qualityOf(value.Status) != qualityBad; v.hasValue {
		v.awaited = false
	}
	if !c.Overflow && s.repeats(v.last, c) {
		return
	}
	body, err := json.Marshal(c)
	if err != nil {
		s.link.host.Log().Error("cannot encode a reading", "variable", v.name, "error", err)
		return
	}
	s.queue.AddChange(v.name, body)
	v.last = c.reading
	if s.values[v.name].Deadband == 0 {
		v.last.Value = nil // it can be large
	}
}

// checkClock marks an implausible timestamp. That of a first value or a new status can be of any age.
func (s *subscriber) checkClock(v *variable, c *Change, now time.Time) {
	offset, limit := c.Time.Sub(now), maxClockOffset+s.every
	v.clockOffset = 0
	if offset > limit || offset < -limit && c.Status == v.last.Status {
		v.clockOffset, c.Received = offset, now.UTC()
	} else if v.last.Status == "" || c.Time.Before(v.last.Time) { // an unchanged value is older than the bad reading of an interruption
		c.Received = now.UTC()
	}
}

func (s *subscriber) scale(c *Change) {
	if rules, ok := s.values[c.Name]; !ok || rules.Scale == 1 && rules.Offset == 0 {
		return
	}
	var err error
	if c.Value, err = s.values.Convert(c.Name, numeric(c.Value)); err != nil {
		c.Value, c.Quality, c.Status, c.Error = nil, qualityBad, statusName(ua.StatusBadOutOfRange), err.Error()
	}
}

func (s *subscriber) repeats(last reading, c Change) bool {
	if c.Status != last.Status {
		return false
	}
	return c.Quality == qualityBad || s.values[c.Name].Deadband > 0 && !s.values.Changed(c.Name, numeric(last.Value), numeric(c.Value))
}

// numeric returns a value with its large integers as numbers.
func numeric(value any) any {
	switch v := value.(type) {
	case largeInteger:
		return json.Number(v)
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = numeric(v[i])
		}
		return list
	}
	return value
}

// interrupt starts a gap, and gives each variable a bad reading with the time at which its changes stopped.
func (s *subscriber) interrupt(cause error) {
	s.interrupted = true
	s.queue.StartGap(s.heard, "the subscription was interrupted")
	s.queue.Report("the subscription is interrupted: " + cause.Error())
	for i := range s.variables {
		v := &s.variables[i]
		v.monitored, v.awaited = false, v.awaited || v.hasValue
		// It must follow the last value even if the server's clock is ahead, or a receiver would regard that as current.
		since := instant.Latest(instant.Earliest(s.now(), s.heard), v.last.Time.Add(time.Millisecond))
		if v.clockOffset > 0 {
			since = s.now()
		}
		s.deliver(i, &ua.DataValue{Status: ua.StatusBadNoCommunication, SourceTimestamp: since}, cause.Error())
	}
}

// endGapIfResumed ends the gap once there are values, including one for each variable that had one before.
func (s *subscriber) endGapIfResumed() {
	if s.interrupted && slices.ContainsFunc(s.variables, func(v variable) bool { return v.hasValue }) &&
		!slices.ContainsFunc(s.variables, func(v variable) bool { return v.awaited }) {
		s.interrupted = false
		s.queue.EndGap()
	}
}

// reportProblem reports a renumbered namespace, or else the first variable with bad quality or a wrong clock.
func (s *subscriber) reportProblem() {
	problem := ""
	if i := slices.IndexFunc(s.variables, func(v variable) bool { return v.last.failed() }); i >= 0 {
		problem = fmt.Sprintf("cannot read %s: %s", s.variables[i].name, s.variables[i].last.Status)
	} else if i := slices.IndexFunc(s.variables, func(v variable) bool { return v.clockOffset != 0 }); i >= 0 {
		problem = fmt.Sprintf("the timestamps of %s differ from the cluster's time by %s; set the device's clock, or use received instead of time",
			s.variables[i].name, s.variables[i].clockOffset.Round(time.Minute))
	}
	s.queue.Report(cmp.Or(s.renumbered, problem))
}
