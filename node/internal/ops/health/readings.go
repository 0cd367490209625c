package health

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/internal/platform/instant"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/wire/healthapi"
	"signalbox.internal/odb/message"
)

var readingsMissing = message.Template{
	Code: "readings_missing",
	Text: "readings are missing, most recently between {at} and {to} (gaps since {from}: {count}); check whether the device has stored the values of those periods",
}

// lostPeriod is a gap as a finding lists it.
type lostPeriod struct {
	readings.Gap
	text  string
	start time.Time // of the event; for a removed node's backlog, that is the removal
}

// lostPeriods returns a channel's gaps on all nodes, including those that are down or removed.
func (e *evaluation) lostPeriods(name string, all []consumer.Observation) (periods []lostPeriod) {
	var reported []readings.NodeGap
	for _, c := range all {
		for _, gap := range c.Gaps {
			reported = append(reported, readings.NodeGap{Gap: gap, Node: c.Node})
		}
	}
	for _, b := range e.absent {
		switch {
		case b.Channel != name:
		case b.Gap == nil:
			periods = append(periods, lostPeriod{readings.Gap{From: cmp.Or(b.From, b.At), To: b.At}, b.Text, b.At})
		case b.Node == "":
			periods = append(periods, lostPeriod{*b.Gap, b.Text, b.Gap.From})
		default:
			reported = append(reported, readings.NodeGap{Gap: *b.Gap, Node: b.Node})
		}
	}
	for _, gap := range readings.MergeTakeovers(reported) {
		periods = append(periods, lostPeriod{gap.Gap, gap.String(), gap.From})
	}
	return periods
}

// observeLostReadings reports the periods in which a channel has lost readings, the newest first.
func (e *evaluation) observeLostReadings(name string, all []consumer.Observation) {
	periods := e.lostPeriods(name, all)
	if len(periods) == 0 {
		return
	}
	o := observe(healthapi.ConditionReadingsLost, "channel", name, "")
	var texts []string
	var first time.Time
	for _, p := range periods {
		texts, first = append(texts, p.text), instant.Earliest(first, p.From)
		o.Since, o.Latest = instant.Earliest(o.Since, p.start), instant.Latest(o.Latest, p.start)
	}
	slices.Sort(texts)
	slices.Reverse(texts)
	latest := slices.MaxFunc(periods, func(a, b lostPeriod) int { return a.To.Compare(b.To) })
	count, from, to := strconv.Itoa(len(periods)), timeParam(first), timeParam(latest.To.Add(time.Second-1))
	noun := "possible gap"
	o.Cause = base.NewCause(base.CausePossibleGap, "count", count, "from", from, "to", to)
	if slices.ContainsFunc(periods, func(p lostPeriod) bool { return !p.Possible }) {
		noun = "gap"
		o.Cause = readingsMissing.New("count", count, "from", from, "at", timeParam(latest.From), "to", to).Cause
	}
	o.Message = fmt.Sprintf("Channel %s has %s in its readings.", name, plural(int64(len(periods)), noun))
	o.Value, o.Detail = float64(len(periods)), strings.Join(texts, "; ")
	e.add(o)
}

// timeParam formats a time as the parameter of a cause.
func timeParam(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// observeDegradedReadings reports the problems of a channel's device and buffer. Only an outage of the
// device's own connection explains them, not one of the receiver.
func (e *evaluation) observeDegradedReadings(name, connection string, all []consumer.Observation) {
	var reasons []string
	for _, c := range all {
		for _, reason := range c.Degraded {
			reasons = appendNew(reasons, reason)
		}
	}
	if len(reasons) > 0 {
		o := observe(healthapi.ConditionReadingsDegraded, "channel", name, fmt.Sprintf("Channel %s has a problem with its readings.", name))
		o.Detail, o.explained = strings.Join(reasons, "; "), slices.Contains(e.connectionsDown, connection)
		if slices.ContainsFunc(all, func(c consumer.Observation) bool { return c.BufferFull }) {
			o.Cause = base.NewCause(base.CauseBufferFull)
		}
		e.add(o)
	}
}
