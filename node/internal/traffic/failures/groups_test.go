package failures

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire/messageapi"
	"signalbox.internal/odb"
)

// recheckInterval is the longest time for which a node counts a failure that another node has resolved.
const recheckInterval = 30 * time.Second

func failWith(text string) func(*trace.Exchange) {
	return func(e *trace.Exchange) { fail(e); e.Fault.Message = text }
}

// expectGroups compares the groups, each as "count pattern", and checks that the counts and the
// lists agree with them.
func (r *rig) expectGroups(t *testing.T, want ...string) []messageapi.FailureGroup {
	t.Helper()
	found, err := r.Groups(t.Context(), messageapi.FailureGroupQuery{})
	var got []string
	for _, g := range found.Items {
		got = append(got, fmt.Sprint(g.Count, " ", g.Pattern))
		if rows := r.list(t, messageapi.MessageQuery{Cause: g.Cause}); len(rows) != g.Count || rows[0].ID != g.Sample.ID || !rows[g.Count-1].At.Equal(g.First) {
			t.Errorf("the group %+v lists %+v", g, rows)
		}
	}
	if err != nil || !slices.Equal(got, want) || len(r.list(t, onlyUnresolved)) != found.Total {
		t.Fatalf("groups %q with %d messages, %v; want %q", got, found.Total, err, want)
	}
	counts, coverage := r.log.Unresolved(t.Context())
	sum := 0
	for _, c := range counts {
		sum += c.Messages
	}
	if sum != found.Total && len(coverage.Missing) == 0 {
		t.Errorf("Unresolved counts %d messages, want %d", sum, found.Total)
	}
	return found.Items
}

func TestGroupsSelectTheirMessages(t *testing.T) {
	t.Parallel()
	nodes, snap, dir := peertest.New(t, "one", "two"), snapshotOf(t, `{"slow":"1h"}`), t.TempDir()
	one, two := newRig(t, nodes[0], dir, snap), newRig(t, nodes[1], t.TempDir(), snap)
	inThePast(one, two)
	for i, r := range []*rig{one, one, two} {
		r.record(t, fmt.Sprint("order", i), failWith(fmt.Sprint("no order ", i)))
	}
	one.record(t, "stock", failWith(`no stock of "pen"`))
	one.record(t, "stock2", failWith(`no stock of "ink"`))
	one.record(t, "well")
	one.record(t, "rejected", fail, func(e *trace.Exchange) { e.Fault.Status = http.StatusBadRequest })
	found := two.expectGroups(t, "3 no order *", `2 no stock of "*"`)
	if counts, _ := two.log.Unresolved(t.Context()); len(counts) != 1 || counts[0].Service != "orders" || !counts[0].Oldest.Equal(found[0].First) {
		t.Errorf("counts: %+v", counts)
	}
	orders := messageapi.MessageQuery{Cause: found[0].Cause}

	one.fails = service.Errorf(500, "internal", "still broken")
	two.resend(t, messageapi.Resend{Query: &orders, Key: "1"})
	broken := two.expectGroups(t, "2 still broken", `2 no stock of "*"`)[0]
	two.expect(t, orders)
	two.clock.add(2 * time.Hour) // a query selects only earlier attempts
	one.fails = service.Errorf(400, "invalid_input", "now rejected")
	two.resend(t, messageapi.Resend{Query: &messageapi.MessageQuery{Cause: broken.Cause}, Key: "2"})
	two.expectGroups(t, "2 now rejected", `2 no stock of "*"`)

	one.stop()
	nodes[0].Mux = http.NewServeMux()
	restarted := newRig(t, nodes[0], dir, snap)
	restarted.expectGroups(t, "2 now rejected", `2 no stock of "*"`)
	if got, err := restarted.Discard(t.Context(), messageapi.Discard{Query: &messageapi.MessageQuery{Cause: found[1].Cause}}, "ann", content.Permission{}); err != nil || len(got.Items) != 2 {
		t.Fatalf("discard: %+v, %v", got, err)
	}
	rejected := restarted.expectGroups(t, "2 now rejected")[0]
	if got, err := restarted.Discard(t.Context(), messageapi.Discard{IDs: []string{rejected.Sample.ID}}, "ann", content.Permission{}); err != nil || len(got.Items) != 1 {
		t.Fatalf("discard: %+v, %v", got, err)
	}
	restarted.expectGroups(t, "1 now rejected")
	restarted.clock.add(8 * 24 * time.Hour)
	restarted.expectGroups(t)

	if _, err := two.List(t.Context(), messageapi.MessageQuery{Cause: "orders"}, reader); odb.KindOf(err) != odb.Invalid {
		t.Errorf("an invalid cause: %v", err)
	}
}

func TestGroupsFollowAttemptsAcrossNodes(t *testing.T) {
	t.Parallel()
	nodes, snap := peertest.New(t, "one", "two"), snapshotOf(t, `{"slow":"1h"}`)
	one, two := newRig(t, nodes[0], t.TempDir(), snap), newRig(t, nodes[1], t.TempDir(), snap)
	inThePast(one, two)
	one.record(t, "first", failWith("locked"), fileAttempt(1, true))
	two.expectGroups(t)
	one.record(t, "last", failWith("locked"), fileAttempt(2, false))
	two.expectGroups(t, "1 locked")
	two.record(t, "moved back", failWith("malformed"), fileAttempt(1, false))
	one.clock.add(2 * time.Hour)
	two.expectGroups(t, "1 malformed")
	one.record(t, "resent", failWith("too large"), fileAttempt(1, false), func(e *trace.Exchange) { e.Resent = "moved back" })
	two.clock.add(recheckInterval)
	two.expectGroups(t, "1 too large")
	one.record(t, "fixed", fileAttempt(1, false), func(e *trace.Exchange) { e.Redelivered = true })
	two.clock.add(recheckInterval)
	two.expectGroups(t)
}

func TestGroupsOmitJobsWithAttemptsLeft(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{"slow":"1h"}`))
	r.runs.set(odb.RunPlanned)
	r.record(t, "cid", failWith("late"), func(e *trace.Exchange) {
		e.Transport, e.Channel, e.Method, e.Source, e.Attempt, e.Call = messagelog.TransportScheduler, "", "", "nightly", 1, &service.Call{Job: &service.Job{Run: "run-1"}}
	})
	r.expectGroups(t)
	r.runs.set(odb.RunFailed)
	r.clock.add(recheckInterval)
	r.expectGroups(t, "1 late")
}

func TestGroupsAndFiltersIncludeAllNodes(t *testing.T) {
	t.Parallel()
	nodes, snap := peertest.New(t, "other", "asked"), snapshotOf(t, `{"slow":"1h"}`)
	other, asked := newRig(t, nodes[0], t.TempDir(), snap), newRig(t, nodes[1], t.TempDir(), snap)
	other.record(t, "a", failWith("no order 1"))
	nested := func(e *trace.Exchange) { e.End(e.BeginService(0, time.Now(), "stock", "abc"), trace.Fault{}) }
	other.record(t, "b", failWith("no stock"), nested)
	asked.record(t, "c", failWith("no order 2"))
	asked.expectGroups(t, "2 no order *", "1 no stock")
	asked.clock.add(time.Hour)
	asked.record(t, "d", nested)
	asked.expect(t, messageapi.MessageQuery{Invoked: "stock"}, "d done done 1", "b failed failed 1")

	other.clock.add(2 * time.Hour)
	asked.clock.add(2 * time.Hour)
	for i, r := range []*rig{other, asked} {
		for _, name := range []string{"x", "y", "z"} {
			r.record(t, fmt.Sprint("channel ", name, i), func(e *trace.Exchange) { e.Channel = name })
			r.record(t, fmt.Sprint("job ", name, i), func(e *trace.Exchange) { e.Transport, e.Channel, e.Source = messagelog.TransportScheduler, "", name })
		}
	}
	asked.expect(t, messageapi.MessageQuery{Job: "y"}, "job y1 done done 1", "job y0 done done 1")
	asked.expect(t, messageapi.MessageQuery{Channel: "x,z,"}, "channel z1 done done 1", "channel x1 done done 1", "channel z0 done done 1", "channel x0 done done 1")
}

func TestGroupsOfManyMessages(t *testing.T) {
	n := 1000
	if testkit.In(testkit.Bench) {
		n = 100_000
	}
	nodes, snap, dir := peertest.New(t, "one"), snapshotOf(t, `{"messages":{"keep":"all","size":"1GiB"}}`), t.TempDir()
	r := newRig(t, nodes[0], dir, snap)
	for i := range n {
		r.exchange(fmt.Sprint("cid", i), failWith(fmt.Sprintf("no %c for order %d", 'a'+i%20, i)))
		if r.clock.add(time.Microsecond); i%1000 == 999 {
			r.waitFlushed(t)
		}
	}
	r.stop()
	nodes[0].Mux = http.NewServeMux()
	r = newRig(t, nodes[0], dir, snap)
	measure := func(what string, limit time.Duration, complete func() bool) {
		start := time.Now()
		testkit.Eventually(t, what, complete)
		testkit.Within(t, what, time.Since(start), limit)
	}
	groups := func() bool {
		found, err := r.Groups(t.Context(), messageapi.FailureGroupQuery{})
		return err == nil && !found.Partial && found.Total == n && len(found.Items) == 20
	}
	measure("indexing after a restart", 5*time.Second, groups)
	measure("grouping", 200*time.Millisecond, groups)
	measure("counting", 100*time.Millisecond, func() bool {
		counts, _ := r.log.Unresolved(t.Context())
		return len(counts) == 1 && counts[0].Messages == n
	})
}

func TestGroupsNameLostLogs(t *testing.T) {
	t.Parallel()
	r := newRig(t, peertest.New(t, "one")[0], t.TempDir(), snapshotOf(t, `{}`))
	r.members = []odb.Member{{ID: "2", Name: "two", Removed: time.Now(), MemberReport: odb.MemberReport{Control: "host:8183"}}}
	if got, err := r.Groups(t.Context(), messageapi.FailureGroupQuery{}); err != nil || len(got.Coverage.Gone) != 1 {
		t.Errorf("got the coverage %+v and %v, want the removed node", got.Coverage, err)
	}
}
