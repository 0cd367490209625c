package consumer_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/api/base"
	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/library/effect"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/channelapi"
	"signalbox.internal/odb"
)

// handler is a service that records the IDs of its messages.
type handler struct {
	do func(ctx context.Context, c *service.Call) error

	mu  sync.Mutex
	ids []string
}

func (*handler) Spec() service.Spec { return service.Spec{Name: "orders.import", Timeout: time.Hour} }

func (h *handler) Handle(ctx context.Context, c *service.Call) ([]byte, error) {
	h.mu.Lock()
	h.ids = append(h.ids, c.Message.ID)
	h.mu.Unlock()
	if h.do == nil {
		return nil, nil
	}
	return nil, h.do(ctx, c)
}

func (h *handler) calls() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.ids)
}

// partner is an outgoing connection with the operation partner.send, and the topics behind
// topic.publish.
type partner struct {
	down, unpingable, breaker, full atomic.Bool

	refusals atomic.Int64 // so many calls cannot connect, although pings can
}

type send struct {
	connector.On
	Poison bool `json:"poison" help:"Makes the partner respond as if it were down."`
}

func (*partner) Type() string      { return "http" }
func (*partner) Transport() string { return "" }
func (*partner) Close() error      { return nil }

func (p *partner) Open(*odb.OutgoingSpec, connector.Host) (connector.Link, error) { return p, nil }

func (p *partner) Ping(context.Context) error {
	if p.down.Load() || p.unpingable.Load() {
		return connector.Unavailable("crm", false, errors.New("connection refused"))
	}
	return nil
}

func (*partner) Operations() map[string]connector.Operation {
	return map[string]connector.Operation{"partner.send": connector.Do("partner.send", effect.Writes, "Sends.",
		func(_ context.Context, p *partner, _ *service.Call, args *send) (bool, error) {
			switch {
			case p.breaker.Load():
				return false, service.Errorf(http.StatusServiceUnavailable, service.CodeOutDown, "the circuit breaker is open")
			case p.refusals.Add(-1) >= 0:
				return false, connector.Unavailable("crm", false, errors.New("connection refused"))
			case p.down.Load() || args.Poison:
				return false, connector.Unavailable("crm", true, errors.New("status 503"))
			}
			return true, nil
		})}
}

func (p *partner) publish(context.Context, *service.Call, json.RawMessage) (any, error) {
	if p.full.Load() {
		return nil, service.Errorf(http.StatusServiceUnavailable, "topic.full", "the topic is full")
	}
	return true, nil
}

// rig is a node whose channel "orders" consumes from a broker.
type rig struct {
	*consumer.Manager
	t       testing.TB
	box     *connectortest.Box
	link    *link
	partner partner
	specs   connectortest.Specs
	paused  atomic.Bool
	log     testkit.Buffer
	noted   noted
	stop    func()
}

// run starts a node; settings are additional fields of the channel.
func run(t testing.TB, name string, s *store, b connector.Connector, h service.Service, settings string, options ...func(*consumer.Config)) *rig {
	t.Helper()
	r := &rig{t: t, link: &link{s: s}}
	r.box = connectortest.New(t, b, &r.partner)
	registry := service.NewRegistry()
	prepared, err := service.Prepare(service.Compiled("test", h))
	check(t, err)
	check(t, registry.Switch([]service.Binding{{Name: "orders.import", From: prepared}}))
	host, err := service.NewHost(r.box.Operations(), map[string]service.Operation{"topic.publish": r.partner.publish})
	check(t, err)
	log := slog.New(slog.NewTextHandler(&r.log, nil))
	cfg := consumer.Config{
		Node: name, Invoker: service.NewInvoker(service.Config{Registry: registry, Host: host, Log: log}), Services: registry,
		Connections: r.box, Observer: observer{}, Tracer: trace.New(&r.noted), Log: log, Drain: 30 * time.Second, BodyMemory: 1 << 30,
		Leases: r.link, Cursors: r.link, DeadLetters: r.link, Members: s.names, AcceptsWork: func() bool { return !r.paused.Load() },
	}
	for _, option := range options {
		option(&cfg)
	}
	r.Manager, err = consumer.New(cfg)
	check(t, err)
	r.specs = connectortest.Specs{
		"broker": `{"type":"amqp","username":"u","host":"broker.test"}`, "crm": connectortest.HTTPSpec("http://crm.test", ""), "service/orders.import": serviceSpec,
	}
	r.specs["channel/orders"] = brokerChannel(settings)
	if b.Type() == "websocket" {
		r.specs["security/key"] = `{"type":"apikey","header":"X-Key","key":{"ref":"env:KEY"}}`
		r.specs["broker"] = `{"type":"websocket","url":"wss://feed.test","security":"key"}`
		r.specs["channel/orders"] = `{"transport":"websocket","connection":"broker","service":"orders.import"}`
	}
	if b.Type() == "folder" {
		r.specs["broker"] = `{"type":"folder","ping_every":"0s"}`
		r.specs["channel/orders"] = `{"transport":"file","connection":"broker","service":"orders.import","timeout":"1h"` + settings + "}"
	}
	r.apply(nil)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- r.Run(ctx) }()
	r.stop = sync.OnceFunc(func() {
		cancel()
		check(t, <-ended)
	})
	t.Cleanup(func() {
		r.stop()
		registry.Close()
		prepared.Release()
	})
	return r
}

func brokerChannel(settings string) string {
	return `{"transport":"amqp","connection":"broker","amqp":{"queue":"q"},"service":"orders.import"` + settings + "}"
}

func (r *rig) apply(changed connectortest.Specs) {
	r.t.Helper()
	maps.Copy(r.specs, changed)
	r.box.Put(r.specs)
	if problems := r.Apply(r.t.Context(), connectortest.Snapshot(r.t, r.specs)); len(problems) > 0 {
		r.t.Fatalf("problems: %+v", problems)
	}
}

func (r *rig) status() channelapi.ChannelStatus {
	synctest.Wait()
	return r.Status()[0]
}

func (r *rig) wantState(state, reason string) {
	r.t.Helper()
	if got := r.status(); got.State != state || !strings.Contains(got.Reason, reason) {
		r.t.Errorf("the channel is %s (%s), want %s (%s)", got.State, got.Reason, state, reason)
	}
}

// wantPaused also checks the cause, on the node and in the summary. params are pairs of name and value.
func (r *rig) wantPaused(reason, code string, params ...string) {
	r.t.Helper()
	r.wantState(channelapi.ChannelPaused, reason)
	r.wantCause(code, params...)
}

func (r *rig) wantCause(code string, params ...string) {
	r.t.Helper()
	got := consumer.Summarize([]channelapi.ChannelStatus{r.status()})[0].Cause
	if !got.Is(code) {
		r.t.Fatalf("the cause is %+v, want %s", got, code)
	}
	for name, value := range base.NewCause(code, params...).Params {
		if got.Params[name] != value {
			r.t.Errorf("the cause is %+v, want %s=%s", got, name, value)
		}
	}
}

// wantProblem requires a problem with this text or, if it is empty, none.
func (r *rig) wantProblem(text string) {
	r.t.Helper()
	synctest.Wait()
	if got := r.Problems(); text == "" && len(got) > 0 || !strings.Contains(fmt.Sprint(got), text) {
		r.t.Errorf("the problems are %v, want %q", got, text)
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantList(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

// pass advances the clock of synctest, and waits until all goroutines are blocked.
func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// slow returns a handler that needs d for each message, unless its call is canceled.
func slow(d time.Duration) *handler {
	return &handler{do: func(ctx context.Context, _ *service.Call) error {
		select {
		case <-time.After(d):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}}
}

func failing() *handler {
	return &handler{do: func(context.Context, *service.Call) error { return errors.New("broken") }}
}
