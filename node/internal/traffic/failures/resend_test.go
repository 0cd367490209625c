package failures

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// resend resends messages and returns their outcomes and explanations.
func (r *rig) resend(t *testing.T, in messageapi.Resend) []string {
	t.Helper()
	got, err := r.Resend(t.Context(), in, "ann", content.Permission{})
	if err != nil {
		t.Fatal(err)
	}
	out := []string{}
	for _, one := range got.Items {
		out = append(out, strings.TrimSpace(one.Outcome+" "+one.Error))
	}
	return out
}

func idsOf(all []messageapi.Message) (ids []string) {
	for _, m := range all {
		ids = append(ids, m.ID)
	}
	return ids
}

// A message is resent once per key, however often and through whichever node it is requested.
func TestResendIsIdempotent(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	snap := snapshotOf(t, `{}`)
	one, two := newRig(t, nodes[0], t.TempDir(), snap), newRig(t, nodes[1], t.TempDir(), snap)
	one.exchange("cid", fail)
	one.waitFlushed(t)
	ids := idsOf(one.list(t, messageapi.MessageQuery{}))
	var wg sync.WaitGroup
	for i := range 8 {
		wg.Go(func() {
			_, _ = []*rig{one, two}[i%2].Resend(t.Context(), messageapi.Resend{IDs: ids, Key: "click"}, "ann", content.Permission{})
		})
	}
	wg.Wait()
	if n := one.callCount(); n != 1 || two.callCount() != 0 {
		t.Fatalf("the service was called %d times", n)
	}
	if got := two.resend(t, messageapi.Resend{IDs: ids, Key: "click"}); !slices.Equal(got, []string{"done"}) || one.callCount() != 1 {
		t.Errorf("who asks again is told %q", got)
	}
	c := one.calls[0]
	if c.Service != "orders" || string(c.Input) != `{"name":"Ada","iban":"DE1"}` || c.Channel != "http" || c.HTTP.Path != "/orders" || c.CID == "cid" {
		t.Errorf("the call is %+v", c)
	}
	one.waitFlushed(t)
	if got := one.list(t, messageapi.MessageQuery{CID: c.CID}); len(got) != 1 || got[0].Resent != "cid" {
		t.Errorf("the new message does not tell what it repeats: %+v", got)
	}
	if got := two.resend(t, messageapi.Resend{IDs: ids, Key: "another click"}); !slices.Equal(got, []string{"done"}) || one.callCount() != 2 {
		t.Errorf("who wants it again is told %q", got)
	}
	nodes[0].Off.Store(true)
	if got := two.resend(t, messageapi.Resend{IDs: ids, Key: "third"}); len(got) != 1 || !strings.HasPrefix(got[0], "skipped one, which has the message, did not respond") {
		t.Errorf("while its node is down: %q", got)
	}
}

// A correlation id stands for its messages that failed, also one that looks like an id.
func TestResendByCorrelationID(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	one := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	for _, cid := range []string{"7090d8db391b84d7739b33f3f84e143d", "order-4711"} {
		before := one.callCount()
		one.exchange(cid, fail)
		one.clock.add(time.Second)
		one.waitFlushed(t)
		if got := one.resend(t, messageapi.Resend{IDs: []string{cid}, Key: "click " + cid}); !slices.Equal(got, []string{"done"}) || one.callCount() != before+1 {
			t.Errorf("%s: %q, and the service was called %d times", cid, got, one.callCount()-before)
		}
	}
	if got := one.resend(t, messageapi.Resend{IDs: []string{"nothing"}}); len(got) != 1 || !strings.Contains(got[0], "not a message id") {
		t.Errorf("an unknown one: %q", got)
	}
}

// A resend by filter sends each message once, the oldest first, even if it fails again.
func TestResendFilter(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"messages":{"keep":"all"}}`))
	for _, cid := range []string{"a", "b", "c", "d"} {
		r.clock.add(time.Millisecond)
		r.exchange(cid, fail)
		r.exchange("well-"+cid, nil)
	}
	r.clock.add(time.Second)
	r.waitFlushed(t)
	q := &messageapi.MessageQuery{Service: "orders", Limit: 3}
	if got := r.resend(t, messageapi.Resend{Query: q, DryRun: true}); !slices.Equal(got, []string{"waiting", "waiting", "waiting"}) || r.callCount() != 0 {
		t.Errorf("a dry run tells %q", got)
	}
	r.fails = service.Errorf(500, "internal", "still broken")
	var was []string
	for range 10 {
		got, err := r.Resend(t.Context(), messageapi.Resend{Query: q, Key: "k"}, "ann", content.Permission{})
		if err != nil {
			t.Fatal(err)
		}
		for _, one := range got.Items {
			was = append(was, one.Was+" "+one.Outcome)
		}
		r.clock.add(time.Second)
		r.waitFlushed(t)
		if q.After = got.Next; q.After == "" {
			break
		}
	}
	if want := []string{"a failed", "b failed", "c failed", "d failed"}; !slices.Equal(was, want) {
		t.Errorf("sent were %q, not %q", was, want)
	}
	r.fails = nil
	q.After, q.Limit = "", 100
	if got := r.resend(t, messageapi.Resend{Query: q, Key: "mended"}); !slices.Equal(got, []string{"done", "done", "done", "done"}) {
		t.Errorf("after it was mended: %q", got)
	}
	if got := r.resend(t, messageapi.Resend{Query: q, Key: "once more"}); len(got) != 0 {
		t.Errorf("once more: %q", got)
	}
}

// A message that cannot be resent reports the reason.
func TestSkippedResendReportsTheReason(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		monitoring string
		change     func(*trace.Exchange)
		in         messageapi.Resend
		want       string
	}{
		"went well":    {`{}`, nil, messageapi.Resend{}, "skipped its input was not stored"},
		"left out":     {`{"messages":{"redact":["IBAN"]}}`, fail, messageapi.Resend{}, "skipped some of its fields were redacted"},
		"code is away": {`{}`, func(e *trace.Exchange) { fail(e); e.Version = "abc" }, messageapi.Resend{Version: "then"}, "skipped the code abc of orders was removed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, c.monitoring))
			r.exchange("cid", c.change)
			r.waitFlushed(t)
			c.in.IDs = idsOf(r.list(t, messageapi.MessageQuery{}))
			if got := r.resend(t, c.in); len(got) != 1 || !strings.HasPrefix(got[0], c.want) {
				t.Errorf("told is %q, not %q", got, c.want)
			}
		})
	}
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	for name, in := range map[string]messageapi.Resend{
		"nothing": {}, "both": {IDs: []string{"a"}, Query: &messageapi.MessageQuery{}}, "version": {IDs: []string{"a"}, Version: "old"},
		"many": {IDs: make([]string, 1001)}, "long key": {IDs: []string{"a"}, Key: strings.Repeat("k", 101)},
	} {
		if _, err := r.Resend(t.Context(), in, "ann", content.Permission{}); odb.KindOf(err) != odb.Invalid {
			t.Errorf("%s: %v", name, err)
		}
	}
	if got := r.resend(t, messageapi.Resend{IDs: []string{"nonsense", "1abc-000000"}}); len(got) != 2 || !strings.Contains(got[0], "not a message id") || !strings.Contains(got[1], "not found on any node") {
		t.Errorf("of unknown messages is told %q", got)
	}
}

// Of several attempts at one message of a connection only the last is resent.
func TestLastAttempt(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	for attempt := 1; attempt <= 3; attempt++ {
		r.clock.add(time.Millisecond)
		r.exchange("cid", func(e *trace.Exchange) {
			fail(e)
			e.Transport, e.Source, e.Attempt, e.Method = "file", "a.csv", attempt, ""
		})
	}
	r.clock.add(time.Millisecond)
	r.waitFlushed(t)
	if got := r.resend(t, messageapi.Resend{Query: &messageapi.MessageQuery{}}); len(got) != 1 || r.callCount() != 1 {
		t.Errorf("three attempts at one message are sent %d times: %q", r.callCount(), got)
	}
	if m := r.calls[0].Message; m == nil || m.ID != "a.csv" || m.Source != "channel-0" {
		t.Errorf("the service gets the message %+v", m)
	}
}

// A body that was rejected before it reached a service goes through the rules that its channel
// has now.
func TestRefusedBody(t *testing.T) {
	t.Parallel()
	channel := `{"path":"/orders","service":"orders","body":"csv"}`
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"messages":{"keep":"all","content":"all"}}`, channel))
	r.exchange("cid", func(e *trace.Exchange) {
		e.Service, e.Status, e.Fault = "", 400, trace.Fault{Status: 400, Code: "invalid_body", Message: "that is no JSON"}
		e.Input, e.InputType, e.Output = []byte("name,amount\nAda,5\n"), "text/csv", nil
	})
	r.waitFlushed(t)
	if got := r.resend(t, messageapi.Resend{IDs: idsOf(r.list(t, messageapi.MessageQuery{}))}); !slices.Equal(got, []string{"done"}) {
		t.Fatalf("told is %q", got)
	}
	if c := r.calls[0]; c.Service != "orders" || !strings.Contains(string(c.Input), `"name":"Ada"`) {
		t.Errorf("the service %q gets %s", c.Service, c.Input)
	}
}

func TestFilterSelectsRefusedMessagesWithoutCaller(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"messages":{"keep":"all","content":"all"}}`))
	for _, transport := range []string{"http", "file"} {
		r.exchange(transport, func(e *trace.Exchange) {
			e.Transport, e.Status, e.Fault = transport, 422, trace.Fault{Status: 422, Code: "orders.empty", Message: "the order is empty"}
			if transport == "file" {
				e.Source, e.Attempt, e.Method = "a.csv", 1, ""
			}
		})
		r.clock.add(time.Millisecond)
	}
	r.waitFlushed(t)
	got, err := r.Resend(t.Context(), messageapi.Resend{Query: &messageapi.MessageQuery{Limit: 1}}, "ada", content.Permission{})
	if err != nil || len(got.Items) != 1 || got.Items[0].Was != "file" || r.callCount() != 1 {
		t.Errorf("got %+v (%v) after %d calls, want only the file", got.Items, err, r.callCount())
	}
}
