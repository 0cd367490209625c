package samples_test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/connectortest"
	"signalbox.internal/node/internal/connector/folder"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/platform/security"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/internal/traffic/channel"
	"signalbox.internal/node/internal/traffic/consumer"
	"signalbox.internal/node/internal/traffic/samples"
	"signalbox.internal/node/internal/traffic/topics"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/topicapi"
	"signalbox.internal/odb"
)

var reader = content.For(odb.Admin, odb.Admin)

// rig has the parts of a node that has the channel "orders", the service "record" and the folder "inbox".
type rig struct {
	*samples.Source
	t        *testing.T
	dir      string
	channels *channel.Manager
	registry *service.Registry
	snap     atomic.Pointer[odb.Snapshot]
	appliers []func(context.Context, *odb.Snapshot) []odb.Problem

	mu    sync.Mutex
	calls []string // that the service has received; see describe
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newRig(t *testing.T, node, dir, spec string) *rig {
	t.Helper()
	r := &rig{t: t, dir: dir, registry: service.NewRegistry()}
	log := slog.New(slog.DiscardHandler)
	prepared := must(service.Prepare(service.Compiled("test", r)))
	if err := r.registry.Switch([]service.Binding{{Name: "record", From: prepared}}); err != nil {
		t.Fatal(err)
	}
	invoker := service.NewInvoker(service.Config{Registry: r.registry, Host: must(service.NewHost()), Log: log})
	connections := connectortest.New(t, folder.Connector{Own: dir, Node: node})
	connections.Put(connectortest.Specs{"inbox": `{"type":"folder","ping_every":"0s"}`})
	data := testkit.DataDir(t)
	messages := messagelog.New(messagelog.Config{Dir: filepath.Join(data, "messages"), Cipher: must(security.OpenKeyring(filepath.Join(data, "keys", "k"))), Log: log})
	r.channels = must(channel.New(channel.Config{Invoker: invoker, Services: r.registry, Security: anyone{}, Backlog: &backlog{}, Samples: messages, Log: log}))
	consumers := must(consumer.New(consumer.Config{
		Node: node, Invoker: invoker, Services: r.registry, Connections: connections, Observer: anyone{}, Samples: messages, Log: log,
		AcceptsWork: func() bool { return true }, Drain: time.Minute, BodyMemory: 1 << 30,
	}))
	r.Source = samples.New(samples.Config{
		Node: node, NodeUp: func(name string) bool { return name != "absent" }, Snapshot: r.snap.Load,
		Messages: messages, Channels: r.channels, Consumers: consumers, Files: connections.Files,
	})
	r.appliers = append(r.appliers, messages.Apply, r.channels.Apply, consumers.Apply)
	r.apply(spec)
	var running sync.WaitGroup
	running.Go(func() { _ = messages.Run(t.Context()) })
	running.Go(func() { _ = consumers.Run(t.Context()) })
	t.Cleanup(func() {
		running.Wait()
		r.registry.Close()
		prepared.Release()
	})
	return r
}

func (r *rig) snapshotOf(spec string) *odb.Snapshot {
	return connectortest.Snapshot(r.t, connectortest.Specs{"channel/orders": `{"service":"record",` + spec + "}"})
}

func (r *rig) apply(spec string) {
	r.t.Helper()
	r.snap.Store(r.snapshotOf(spec))
	for _, apply := range r.appliers {
		if problems := apply(r.t.Context(), r.snap.Load()); len(problems) > 0 {
			r.t.Fatalf("problems: %+v", problems)
		}
	}
}

func (*rig) Spec() service.Spec { return service.Spec{Name: "record", Timeout: time.Hour} }

// Handle records the call, and fails if its input is "fail".
func (r *rig) Handle(_ context.Context, c *service.Call) ([]byte, error) {
	if string(c.Input) == `"fail"` {
		return nil, errors.New("broken")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls = append(r.calls, describe(c))
	return []byte("{}"), nil
}

func (r *rig) received() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.calls)
}

var blobID = regexp.MustCompile(`"\$blob":"([^"]+)"`)

// describe returns what a service can read from a call, with the content of each blob instead of its random ID.
func describe(c *service.Call) string {
	input := blobID.ReplaceAllStringFunc(string(c.Input), func(field string) string {
		blob := must(c.Blobs.Open(service.Blob{ID: blobID.FindStringSubmatch(field)[1]}))
		return "content:" + string(must(io.ReadAll(blob)))
	})
	if input == "" {
		input = "null"
	}
	context := []any{c.Service, c.Channel, c.HTTP, c.User, c.Identity}
	if m := c.Message; m != nil {
		file, _ := m.Meta["file"].(map[string]any)
		file = maps.Clone(file)
		delete(file, "path") // the file has moved
		context = append(context, m.ID, m.Source, file)
		if b := m.Batch; b != nil {
			context = append(context, b.Index, b.Last, b.Rejected)
		}
	}
	return input + " " + string(must(json.Marshal(context)))
}

func (r *rig) list(want int) []samples.Sample {
	r.t.Helper()
	list, _, err := r.List(r.t.Context(), "orders", true, reader)
	if err != nil || len(list) != want {
		r.t.Fatalf("got the samples %+v and %v, want %d", list, err, want)
	}
	return list
}

func (r *rig) wantReason(want string) {
	r.t.Helper()
	if list, reason, err := r.List(r.t.Context(), "orders", true, reader); len(list) > 0 || reason != want || err != nil {
		r.t.Errorf("got %d samples, %q and %v, want the reason %s", len(list), reason, err, want)
	}
}

// replay describes the calls of a sample under a spec, or why there are none.
func (r *rig) replay(s samples.Sample, spec string) (calls []string) {
	proposed := samples.Version{Config: r.snapshotOf(spec)}
	proposed.Spec, _ = odb.Find[*odb.ChannelSpec](proposed.Config, "channel", "orders")
	err := r.Replay(r.t.Context(), s, proposed, r.registry, func(_ context.Context, c *service.Call, invalid error) {
		if invalid != nil {
			calls = append(calls, "invalid: "+invalid.Error())
		} else {
			calls = append(calls, describe(c))
		}
	})
	if err != nil {
		calls = append(calls, "not rehearsed: "+samples.ReasonOf(err))
	}
	return calls
}

// anyone admits every caller as ann, and observes nothing.
type anyone struct{}

func (anyone) Authenticate(*http.Request, []string) (*security.Identity, error) {
	return &security.Identity{Security: "partner", Name: "ann"}, nil
}

func (a anyone) AuthenticatePassword([]string, string, func(string) bool) (*security.Identity, error) {
	return a.Authenticate(nil, nil)
}

func (anyone) CredentialHeaders() []string                         { return []string{"Authorization"} }
func (anyone) ChannelStart(string)                                 {}
func (anyone) ChannelEnd(string, int, time.Duration, int64, int64) {}

// backlog accepts each ID once.
type backlog struct {
	channel.Backlog
	ids sync.Map
}

func (b *backlog) DeferDelivery(_ context.Context, _ odb.Named[*odb.ChannelSpec], _ *service.Call, key topics.DeliveryKey) (topicapi.Published, error) {
	_, duplicate := b.ids.LoadOrStore(key.ID, nil)
	return topicapi.Published{ID: key.ID, Duplicate: duplicate}, nil
}
