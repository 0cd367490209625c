package opcua

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/gopcua/opcua/ua"
)

// change is the input of the channel's service.
type change struct {
	Name string `json:"name"`
	reading
	Unit     string `json:"unit,omitempty"`
	Overflow bool   `json:"overflow,omitempty"`
}

// deliver queues a reading, unless it repeats a bad status or is within the deadband. cause
// explains a status that is not the server's.
func (s *subscriber) deliver(handle int, value *ua.DataValue, cause string) {
	v, now := &s.variables[handle], s.now()
	c := change{v.name, newReading(v.node, value, now), s.values[v.name].Unit, value.Status&overflowBits == overflowBits}
	c.Error = cmp.Or(c.Error, cause)
	s.scale(&c)
	if c.Overflow {
		s.queue.Gap(cmp.Or(v.received, now), now, "the server's queue overflowed")
	}
	v.received = now
	if !c.Overflow && s.repeats(v.last, c) {
		return
	}
	body, err := json.Marshal(c)
	if err != nil {
		s.link.host.Log().Error("cannot encode a reading", "variable", v.name, "error", err)
		return
	}
	s.queue.AddChange(v.name, body)
	if v.last = c.reading; s.values[v.name].Deadband == 0 {
		v.last.Value = nil // it can be large
	}
}

func (s *subscriber) scale(c *change) {
	if rules, ok := s.values[c.Name]; !ok || rules.Scale == 1 && rules.Offset == 0 {
		return
	}
	var err error
	if c.Value, err = s.values.Convert(c.Name, numeric(c.Value)); err != nil {
		c.Value, c.Quality, c.Status, c.Error = nil, qualityBad, statusName(ua.StatusBadOutOfRange), err.Error()
	}
}

func (s *subscriber) repeats(last reading, c change) bool {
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

// endGap reports the current interruption, if there is one.
func (s *subscriber) endGap() {
	if !s.gapStart.IsZero() {
		s.queue.Gap(s.gapStart, s.now(), "the subscription was interrupted")
		s.gapStart = time.Time{}
	}
}

// reportProblem reports a renumbered namespace, or else the first variable with bad quality.
func (s *subscriber) reportProblem() {
	problem := ""
	if i := slices.IndexFunc(s.variables, func(v variable) bool { return v.last.Quality == qualityBad }); i >= 0 {
		problem = fmt.Sprintf("cannot read %s: %s", s.variables[i].name, s.variables[i].last.Status)
	}
	s.queue.Report(cmp.Or(s.renumbered, problem))
}
