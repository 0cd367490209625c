package opcua

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/gopcua/opcua/ua"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/common/readings"
	"signalbox.internal/odb"
)

// publisher is a subscription to two variables, with a clock that starts at the Unix epoch.
type publisher struct {
	*subscriber
	t       *testing.T
	store   *readings.Store
	channel odb.Named[*odb.ChannelSpec]
	second  int64
	number  uint32
}

func newPublisher(t *testing.T) *publisher {
	p := &publisher{t: t}
	p.store = readings.NewStore("", p.now, slog.New(slog.DiscardHandler))
	p.channel.S = &odb.ChannelSpec{MaxBody: 1 << 20, Settings: &channelSettings{Every: odb.Duration(time.Second)}}
	p.start()
	return p
}

func (p *publisher) now() time.Time { return time.Unix(p.second, 0) }

// start starts the channel with a new subscriber.
func (p *publisher) start() {
	channel := connector.Subscription{Named: p.channel, Buffer: p.store.Buffer(p.channel)}
	q := readings.Start(p.t.Context(), channel, slog.New(slog.DiscardHandler), func(ctx context.Context, _ *readings.Queue) { <-ctx.Done() })
	p.t.Cleanup(func() { q.Close() })
	p.subscriber, p.number = &subscriber{now: p.now, period: keepAlive, variables: []variable{{name: "a"}, {name: "b"}}}, 0
	p.attach(q)
}

// respond runs a publish request, whose response is sent after a second and arrives at the given one.
func (p *publisher) respond(arrival int64, statuses ...ua.StatusCode) {
	changes := new(ua.DataChangeNotification)
	for handle, status := range statuses {
		value := &ua.DataValue{Value: ua.MustVariant(1.5), Status: status, SourceTimestamp: time.Unix(p.second+1, 0)}
		value.UpdateMask()
		changes.MonitoredItems = append(changes.MonitoredItems, &ua.MonitoredItemNotification{ClientHandle: uint32(handle), Value: value})
	}
	p.number++
	_, err := p.publish(fakeSession(func(any) any {
		p.second = arrival
		message := &ua.NotificationMessage{SequenceNumber: p.number, NotificationData: []*ua.ExtensionObject{ua.NewExtensionObject(changes)}}
		return &ua.PublishResponse{ResponseHeader: responseHeader(0), NotificationMessage: message}
	}), nil)
	if err != nil {
		p.interrupt(err)
	}
}

func (p *publisher) wantGap(from, to int64) {
	p.t.Helper()
	if g := p.store.Status("").Gaps; len(g) != 1 || g[0].From.Unix() != from || g[0].To.Unix() != to {
		p.t.Errorf("got %v, want one gap from second %d to %d", g, from, to)
	}
}

func TestGapIncludesADelayedResponse(t *testing.T) {
	t.Parallel()
	for name, after := range map[string]func(*publisher){
		"expired session":      func(p *publisher) { p.interrupt(fault(ua.StatusBadSessionIDInvalid)) },
		"missing notification": func(p *publisher) { p.number++; p.respond(30, ua.StatusOK) },
		"overflow":             func(p *publisher) { p.respond(30, overflowBits) },
		"no queue":             func(*publisher) {},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPublisher(t)
			p.unqueued = name == "no queue"
			p.respond(3, ua.StatusOK)
			p.respond(30, ua.StatusOK)
			after(p)
			p.wantGap(3, 30)
		})
	}
}

func TestBadReadingFollowsTheLastChange(t *testing.T) {
	t.Parallel()
	for _, arrival := range []int64{30, 0} { // a delayed response, and a server whose clock is ahead
		p := newPublisher(t)
		p.respond(arrival, ua.StatusOK)
		p.interrupt(io.EOF)
		for _, want := range []time.Time{time.UnixMilli(1000), time.UnixMilli(1001)} {
			var got struct{ Time time.Time }
			if d, _ := p.queue.Next(t.Context()); json.Unmarshal(d.Body, &got) != nil || !got.Time.Equal(want) {
				t.Errorf("got %s, want the time %v", d.Body, want)
			}
		}
	}
}

func TestUnchangedValueFollowsItsBadReading(t *testing.T) {
	t.Parallel()
	p := newPublisher(t)
	p.variables = p.variables[:1]
	p.respond(2, ua.StatusOK)
	p.interrupt(io.EOF)
	p.second = 0 // the same source timestamp again
	p.respond(9, ua.StatusOK)
	for _, want := range []time.Time{time.Unix(2, 0), {}, time.Unix(9, 0)} {
		var got struct{ Received time.Time }
		if d, _ := p.queue.Next(t.Context()); json.Unmarshal(d.Body, &got) != nil || !got.Received.Equal(want) {
			t.Errorf("got %s, want it received at %v", d.Body, want)
		}
	}
}

func TestEveryResubscriptionIsAGap(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]func(*publisher){
		"restart":            func(*publisher) {},
		"takeover":           func(p *publisher) { p.store.Buffer(p.channel).Standby(p.now()) },
		"another named node": func(p *publisher) { p.store.Buffer(p.channel).FollowNamedNode(true) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPublisher(t)
			p.respond(10, ua.StatusOK)
			p.queue.Close()
			before(p)
			p.second++
			p.start()
			p.respond(13, ua.StatusOK)
			p.respond(20, ua.StatusOK)
			p.queue.Close()
			p.wantGap(9, 13) // from one interval before the end, until the values resume
		})
	}
}

func TestGapLastsUntilValuesResume(t *testing.T) {
	t.Parallel()
	for before, end := range map[ua.StatusCode]int64{ua.StatusOK: 20, ua.StatusBadNodeIDUnknown: 10} {
		p := newPublisher(t)
		p.respond(1, ua.StatusOK, before)
		p.interrupt(io.EOF)
		p.respond(5, ua.StatusBadNodeIDUnknown, ua.StatusBadNodeIDUnknown)
		p.respond(10, ua.StatusOK)
		p.respond(20, ua.StatusOK, ua.StatusOK)
		p.respond(21, ua.StatusOK, ua.StatusOK)
		p.wantGap(0, end)
	}
}
