package modbus

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// SingleConsumer implements [connector.Singleton]: each node would deliver the same readings.
func (*link) SingleConsumer(*odb.ChannelSpec) bool { return true }

// Receive implements [connector.Receiver].
func (l *link) Receive(ctx context.Context, channel connector.Subscription) (connector.Source, error) {
	s := connector.SettingsOf[channelSettings](channel.S.Settings)
	blocks, faults := plan(s.Registers, l.MaxRegisters)
	if len(faults) > 0 {
		return nil, fmt.Errorf("%s %s", faults[0].Pointer, faults[0].Message)
	}
	p := &poller{channelSettings: s, link: l, blocks: blocks, rules: readings.Values(channel.S.Readings.Values), now: channel.ClusterTime}
	p.markers = p.rules.Markers()
	l.started[byte(cmp.Or(s.Unit, l.Unit))].Store(true)
	l.pollers.Add(1) // until run returns
	return readings.Start(ctx, channel, l.host.Log(), p.run), nil
}

// poller reads the registers of one channel.
type poller struct {
	*channelSettings
	link    *link
	blocks  []block
	rules   readings.Values
	markers map[string]readings.Markers
	now     func() time.Time
}

// Reading is the input of the channel's service.
type Reading struct {
	Time    time.Time         `json:"time" input:"key"`
	Quality string            `json:"quality" input:"key,loss=good"`
	Values  map[string]any    `json:"values" input:"key"`
	Units   map[string]string `json:"units,omitempty" input:"meta"`
	Errors  map[string]string `json:"errors,omitempty" input:"loss"`
}

// pollResult is a reading and its failures. A no-value marker is no failure, because the device has responded.
type pollResult struct {
	Reading
	failures map[string]string // by name
}

func (p *poller) run(ctx context.Context, q *readings.Queue) {
	defer p.link.pollers.Add(-1)
	ticker := time.NewTicker(p.Every.Std())
	defer ticker.Stop()
	rate := pollRate{every: p.Every.Std(), start: time.Now()}
	var delivered map[string]any
	due := time.Now()
	var grace time.Duration
	for ctx.Err() == nil {
		r := p.pollWithGrace(ctx, grace)
		grace = stopGrace
		allFailed := len(r.failures) == len(r.Values)
		if allFailed {
			grace = 0
		}
		if !allFailed || ctx.Err() != nil { // a bad reading explains its own delay
			q.Delayed(time.Since(due))
		}
		due = time.Now().Add(p.Every.Std())
		if ctx.Err() != nil && len(r.failures) > 0 { // the failure is not the device's
			return
		}
		rate.count(len(r.failures) > 0)
		if body, err := json.Marshal(r.Reading); err != nil {
			q.Report("cannot encode a reading: " + err.Error())
		} else if q.Report(cmp.Or(r.problem(), rate.problem)); p.wanted(delivered, r.Values) && q.Add(body) {
			delivered = r.Values
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
	}
}

// stopGrace is how long a stopping channel waits for the current poll of a working unit.
const stopGrace = time.Second

// pollWithGrace continues for up to grace after ctx ends, so that an edit does not drop the reading.
func (p *poller) pollWithGrace(ctx context.Context, grace time.Duration) pollResult {
	extended, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(grace, cancel) })()
	return p.poll(extended)
}

// wanted applies changes_only and the deadbands. delivered is nil before the first reading.
func (p *poller) wanted(delivered, values map[string]any) bool {
	if delivered == nil || !p.ChangesOnly && !p.rules.HasDeadband() {
		return true
	}
	for name, value := range values {
		if p.rules.Changed(name, delivered[name], value) {
			return true
		}
	}
	return false
}

func (p *poller) poll(ctx context.Context) pollResult {
	r := pollResult{Reading: Reading{Values: make(map[string]any, len(p.Registers)), Units: p.rules.Units()}, failures: map[string]string{}}
	scan{link: p.link, unit: cmp.Or(p.Unit, p.link.Unit), poll: true}.run(ctx, p.blocks, func(one namedRegister, data []byte, first int, err error) {
		var value any
		var reason string
		if err == nil {
			value, reason, err = one.markedValue(data, first, cmp.Or(one.order, p.link.Order), p.markers[one.name])
		}
		if err == nil {
			value, err = p.rules.Convert(one.name, value)
		}
		if err != nil {
			value, reason = nil, errorText(err)
			r.failures[one.name] = reason
		}
		r.set(one.name, value, reason)
	})
	// No database stores nanoseconds, and polls are at least 10 ms apart.
	r.Time = p.now().UTC().Truncate(time.Millisecond)
	nulls := 0
	for name := range r.Errors {
		if r.Values[name] == nil {
			nulls++
		}
	}
	switch {
	case len(r.Errors) == 0:
		r.Quality = "good"
	case nulls == len(r.Values):
		r.Quality = "bad"
	default:
		r.Quality = "partial"
	}
	return r
}

// rateWindow is the shortest period over which polls are counted.
const rateWindow = 30 * time.Second

// pollRate detects a channel that misses more than a fifth of its polls.
type pollRate struct {
	every   time.Duration
	start   time.Time
	polls   int64
	failed  bool   // the previous poll
	problem string // about the previous period
}

func (r *pollRate) restart() { *r = pollRate{every: r.every, start: time.Now()} }

// count starts a new period after a failure and after the recovery, which explain their own delay.
func (r *pollRate) count(failed bool) {
	if failed || r.failed {
		r.restart()
		r.failed = failed
		return
	}
	r.polls++
	period := time.Since(r.start)
	polls, due := r.polls, int64(period/r.every)
	if period < rateWindow || due < 5 {
		return
	}
	if r.restart(); 5*polls < 4*due {
		r.problem = fmt.Sprintf("polls are late: %d of %d ran in %s; raise modbus.every, or lower the connection's modbus.response_timeout if a unit is silent", polls, due, period.Round(time.Second))
	}
}

// set records a value. Unless reason is empty, it says why the value or a part of it is null.
func (r *Reading) set(name string, value any, reason string) {
	r.Values[name] = value
	if reason == "" {
		return
	}
	if r.Errors == nil {
		r.Errors = map[string]string{}
	}
	r.Errors[name] = reason
}

func errorText(err error) string {
	if e, ok := errors.AsType[*service.Error](err); ok {
		return e.Message
	}
	return err.Error()
}

// problem describes the registers that could not be read; it is empty if there are none.
func (r *pollResult) problem() string {
	if len(r.failures) == 0 {
		return ""
	}
	names := slices.Sorted(maps.Keys(r.failures))
	if len(names) == 1 {
		return fmt.Sprintf("cannot read %s: %s", names[0], r.failures[names[0]])
	}
	return fmt.Sprintf("cannot read %s and %d more: %s", names[0], len(names)-1, r.failures[names[0]])
}
