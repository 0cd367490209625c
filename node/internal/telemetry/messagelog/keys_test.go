package messagelog

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

const trackingChannel = `{"path":"/orders","service":"orders","track":{"order":"number","customer":"buyer.id"}}`

func withInput(input string) func(*trace.Exchange) {
	return func(e *trace.Exchange) { e.Input = []byte(input) }
}

func TestDeclaredKeys(t *testing.T) {
	for name, tc := range map[string]struct{ path, input, want string }{
		"number":      {"a.b", `{"a":{"b":12345678901234567890}}`, "[{k 12345678901234567890}] 0"},
		"lists":       {"a.b", `[{"a":[{"b":" x "},{"b":["y","x"]}]},{"a":1}]`, "[{k x} {k y}] 0"},
		"XML text":    {"o.cbc:ID", `{"o":{"cbc:ID":{"@scheme":"s","#text":"7"}}}`, "[{k 7}] 0"},
		"attribute":   {"@this", `{"@this":"7"}`, "[{k 7}] 0"},
		"escaped dot": {`a\.b`, `{"a":{"b":1},"a.b":2}`, "[{k 2}] 0"},
		"no wildcard": {"a*", `{"ab":1}`, "[] 0"},
		"no value":    {"a", `[{"a":null},{"a":true},{"a":{}},{"a":""},"a"]`, "[] 0"},
		"too long":    {"a", `{"a":"` + strings.Repeat("x", 201) + `"}`, "[] 1"},
		"redacted":    {"Card.number", `{"Card":{"number":1}}`, "[] 0"},
		"malformed":   {"a", `{"a":[[[`, "[] 0"},
	} {
		l := &Log{}
		l.rules.Store(&rules{fallback: &rule{declared: declaredKeysOf(map[string]string{"k": tc.path}, []string{"card"})}})
		var keys trace.Keys
		l.AddDeclaredKeys("", []byte(tc.input), &keys)
		if got := fmt.Sprint(keys.List, keys.Dropped); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

func TestTimelineOmitsCatalogQueries(t *testing.T) {
	for _, tc := range []struct {
		statement, failure string
		want               bool
	}{
		{"SELECT a.attname\n\tFROM pg_attribute a", "", true},
		{"SELECT name FROM pragma_table_info(:name)", "", true},
		{"SELECT name FROM pragma_table_info(:name)", "permission denied", false},
		{"SELECT name FROM customers", "", false},
		{"INSERT INTO audit SELECT * FROM information_schema.tables", "", false},
	} {
		span := messageapi.Span{Kind: string(trace.Outgoing), Target: tc.statement, Error: tc.failure}
		if got := isOmittedFromTimeline(span); got != tc.want {
			t.Errorf("%+v: got %v", tc, got)
		}
	}
}

func FuzzDeclaredKeys(f *testing.F) {
	f.Add(`a.b\.c`, `[{"a":{"b.c":[1,"x",{"#text":"y"}]}}]`)
	f.Fuzz(func(t *testing.T, path, input string) {
		l := &Log{}
		l.rules.Store(&rules{fallback: &rule{declared: declaredKeysOf(map[string]string{"k": path}, nil)}})
		var keys trace.Keys
		if l.AddDeclaredKeys("", []byte(input), &keys); len(keys.List) > trace.MaxKeys {
			t.Errorf("got %d keys", len(keys.List))
		}
	})
}

func TestKeysAreStoredRegardlessOfSampling(t *testing.T) {
	snap := snapshotOf(t, `{"messages":{"keep":"failed","redact":["iban"]}}`, trackingChannel, `{"path":"/b","service":"orders","track":{"order":"number"},"messages":{"keep":"none"}}`)
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snap)
	for i := range 30 {
		r.exchange(fmt.Sprint("cid-", i), withInput(fmt.Sprintf(`{"number":"ORDER-%d","buyer":{"id":"a=b"}}`, i)))
	}
	r.exchange("without", nil)
	r.exchange("redacted", func(e *trace.Exchange) { e.Track(trace.Key{Name: "IBAN", Value: "DE1"}) })
	r.exchange("off", func(e *trace.Exchange) { e.Channel, e.Input = "channel-1", []byte(`{"number":"OFF"}`) })
	r.exchange("many", func(e *trace.Exchange) {
		for i := range trace.MaxKeys + 5 {
			e.Track(trace.Key{Name: "row", Value: fmt.Sprint(i)})
		}
	})
	for key, want := range map[string]int{
		"": 31, "ORDER-7": 1, " order = ORDER-7 ": 1, "customer=ORDER-7": 0, "order-7": 0, "ORDER": 0, "a=b": 30, "customer=a=b": 30,
		"DE1": 0, "OFF": 0, "row=1999": 1, "row=2000": 0,
	} {
		if got := r.list(t, messageapi.MessageQuery{Key: key, Limit: 7}); len(got) != want {
			t.Errorf("key %q: got %d messages, want %d", key, len(got), want)
		}
	}
	got, err := r.Timeline(t.Context(), "1999")
	if m := got.Messages; err != nil || len(m) != 1 || len(m[0].Keys) != 20 || m[0].MoreKeys != 1980 || m[0].DroppedKeys != 5 || got.Scope.Truncated != 1 || fmt.Sprint(got.Scope.Unrecorded) != "[channel-1]" {
		t.Errorf("got %+v, %v", got, err)
	}
	for _, key := range []string{"", " ", strings.Repeat("x", 301)} {
		if _, err := r.Timeline(t.Context(), key); odb.KindOf(err) != odb.Invalid {
			t.Errorf("key %.10q: %v", key, err)
		}
	}
	r.stop()
	files, _ := filepath.Glob(filepath.Join(r.dir, "*"))
	for _, file := range files {
		if content, _ := os.ReadFile(file); bytes.Contains(content, []byte("ORDER-")) {
			t.Errorf("%s contains a key in clear text", file)
		}
	}

	// A rig has its own key ring, so it cannot read the secret.
	other := newRig(t, peertest.New(t, "one")[0], r.dir, snap)
	other.waitFlushed(t)
	for _, want := range []int{0, 1} {
		got, err := other.Timeline(t.Context(), "ORDER-7")
		if err != nil || len(got.Messages) != want || !got.Scope.Since.Equal(other.clock.get()) {
			t.Errorf("with another key ring: got %+v, %v", got, err)
		}
		other.exchange("later", withInput(`{"number":"ORDER-7"}`))
		other.waitFlushed(t)
	}
}

func TestSearchReportsEvictedMessages(t *testing.T) {
	snap, dir := snapshotOf(t, `{"messages":{"size":"1MiB"}}`, trackingChannel), t.TempDir()
	r := newRig(t, peertest.New(t, "one")[0], dir, snap)
	start := r.clock.get()
	for i := range 3000 {
		r.clock.add(time.Millisecond)
		if r.exchange(fmt.Sprint("cid-", i), withInput(fmt.Sprintf(`{"number":%d}`, i))); i%500 == 499 {
			r.waitFlushed(t)
		}
	}
	if first, last := r.list(t, messageapi.MessageQuery{Key: "100"}), r.list(t, messageapi.MessageQuery{Key: "2999"}); len(first) != 0 || len(last) != 1 || diskUsage(t, dir) > 1<<20 {
		t.Errorf("found %d old and %d new messages in %d bytes", len(first), len(last), diskUsage(t, dir))
	}
	r.stop()
	r = newRig(t, peertest.New(t, "one")[0], dir, snap)
	r.waitFlushed(t)
	got, err := r.List(t.Context(), messageapi.MessageQuery{Search: "100"}, reader)
	if s := got.Scope; err != nil || !s.SizeLimited || !s.Since.After(start) || s.Content != messageapi.ContentPartial || !s.Sampled {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestSamplingDecidesOncePerCorrelationID(t *testing.T) {
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`, `{"path":"/a","service":"orders"}`))
	for i := range 11 {
		r.exchange(fmt.Sprint("cid-", i), nil)
		r.exchange(fmt.Sprint("cid-", i), func(e *trace.Exchange) { e.Channel = "other" })
	}
	r.exchange("inherited", func(e *trace.Exchange) { e.InheritSampling(trace.SampledIn) })
	for range 300 {
		r.exchange("constant", func(e *trace.Exchange) { e.InheritSampling(trace.SampledIn) })
	}
	r.clock.add(time.Second)
	r.exchange("skipped", func(e *trace.Exchange) { e.InheritSampling(trace.SampledOut) })
	for cid, want := range map[string]int{"cid-9": 2, "cid-10": 0, "inherited": 1, "skipped": 0, "constant": messagesPerDecision} {
		if got := r.list(t, messageapi.MessageQuery{CID: cid}); len(got) != want {
			t.Errorf("%s: got %d messages, want %d", cid, len(got), want)
		}
	}
}

func TestPaceOfKeySearch(t *testing.T) {
	testkit.Needs(t, testkit.Bench)
	const n = 500_000
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"messages":{"size":"512MiB"}}`, trackingChannel))
	for i := range n / 2 { // each order has a message of its own, and one in a target's queue
		cid, input := fmt.Sprintf("%032x", uint64(i)*0x9E3779B97F4A7C15), fmt.Appendf(nil, `{"number":%d,"buyer":{"id":"C-%d"}}`, i, i%100)
		r.clock.add(time.Millisecond)
		r.exchange(cid, func(e *trace.Exchange) {
			e.Input = input
			e.SetTargets([]trace.Target{{Integration: "orders", Name: "erp", State: trace.TargetQueued, Queue: "orders.queue.erp", CID: cid}})
		})
		r.exchange(cid, func(e *trace.Exchange) {
			e.Input, e.Transport, e.Service, e.Source = input, odb.TransportTopic, "orders.queue.erp", cid
		})
		if i%500 == 499 {
			r.waitFlushed(t)
		}
	}
	t.Logf("%d bytes per message", diskUsage(t, r.dir)/n)
	for key, want := range map[string]int{"order=17": 2, "249999": 2, "unknown": 0, "C-7": maxTimelineMessages} {
		start := time.Now()
		got, err := r.Timeline(t.Context(), key)
		testkit.Within(t, "the timeline of "+key, time.Since(start), 100*time.Millisecond)
		if want > 0 && (len(got.Deliveries) != 1 || got.Deliveries[0].State != messageapi.DeliveryDelivered) {
			t.Errorf("%s: got the deliveries %+v, want one that is delivered", key, got.Deliveries)
		}
		if err != nil || len(got.Messages) != want || got.Scope.Lost > 0 || got.Scope.SizeLimited {
			t.Errorf("%s: got %d messages in %+v, want %d: %v", key, len(got.Messages), got.Scope, want, err)
		}
	}
}
