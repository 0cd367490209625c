package messagelog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/peering/peer/peertest"
	"signalbox.internal/node/trace"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/messageapi"
)

// startThreeNodes starts the logs of three nodes with messages from the same period, and returns their
// correlation IDs in order of arrival.
func startThreeNodes(t *testing.T) (rigs []*rig, cids []string, start time.Time) {
	t.Helper()
	nodes := peertest.New(t, "one", "two", "three")
	snap := snapshotOf(t, `{"messages":{"keep":"all","content":"all"}}`)
	for _, n := range nodes {
		rigs = append(rigs, newRig(t, n, t.TempDir(), snap))
	}
	start = time.Now().Add(-time.Hour)
	for i := range 60 {
		r := rigs[i*7%3]
		cid := fmt.Sprintf("cid-%03d", i)
		r.exchange(cid, func(e *trace.Exchange) {
			e.At = start.Add(time.Duration(i/2) * time.Second) // two at a time
			e.Took = 0
			if i%5 == 0 {
				fail(e)
				e.End(e.BeginOperation(trace.Root, "erp", "http.request"), e.Fault)
			}
			e.Input = fmt.Appendf(nil, `{"order":{"number":%d,"city":"Łódź"}}`, i)
		})
		cids = append(cids, cid)
	}
	for _, r := range rigs {
		r.waitFlushed(t)
	}
	return rigs, cids, start
}

// Every node lists the messages of all nodes, and no page size loses or repeats one.
func TestPagesOfAllNodes(t *testing.T) {
	testkit.NoRerun(t)
	t.Parallel()
	rigs, cids, _ := startThreeNodes(t)
	want := slices.Clone(cids)
	slices.Sort(want)
	var first []string
	for i, limit := range []int{1, 7, 60, 1000} {
		var got []string
		for _, m := range rigs[i%3].list(t, messageapi.MessageQuery{Limit: wire.Limit(limit)}) {
			got = append(got, m.CID)
		}
		if first == nil {
			first = slices.Clone(got)
		}
		if !slices.Equal(got, first) {
			t.Errorf("in pages of %d the order is another one: %v, not %v", limit, got, first)
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Errorf("in pages of %d there are %d messages: %v", limit, len(got), got)
		}
	}
	if first[0] < "cid-058" || first[59] > "cid-001" {
		t.Errorf("the newest do not come first: %v", first)
	}
}

func TestSearch(t *testing.T) {
	t.Parallel()
	rigs, _, start := startThreeNodes(t)
	for name, c := range map[string]struct {
		query messageapi.MessageQuery
		want  int
	}{
		"cid":                 {messageapi.MessageQuery{CID: "cid-007"}, 1},
		"node":                {messageapi.MessageQuery{Node: "two"}, 20},
		"failed":              {messageapi.MessageQuery{Outcome: []string{"failed"}}, 12},
		"failed or done":      {messageapi.MessageQuery{Outcome: []string{"failed", "done"}}, 60},
		"service":             {messageapi.MessageQuery{Service: "orders"}, 60},
		"another service":     {messageapi.MessageQuery{Service: "other"}, 0},
		"connection":          {messageapi.MessageQuery{Outgoing: "erp"}, 12},
		"another connection":  {messageapi.MessageQuery{Outgoing: "orders"}, 0},
		"time":                {messageapi.MessageQuery{From: start.Add(time.Second), To: start.Add(11 * time.Second)}, 20},
		"error":               {messageapi.MessageQuery{Search: "No Such ORDER"}, 12},
		"path":                {messageapi.MessageQuery{Search: "/ord", Outcome: []string{"done"}}, 48},
		"content":             {messageapi.MessageQuery{Search: "łódź"}, 60},
		"field":               {messageapi.MessageQuery{Search: "number=42"}, 1},
		"field in any case":   {messageapi.MessageQuery{Search: "City=łódź", Node: "one"}, 20},
		"a part of the value": {messageapi.MessageQuery{Search: "city=łód"}, 0},
		"another field":       {messageapi.MessageQuery{Search: "town=42"}, 0},
	} {
		if got := rigs[1].list(t, c.query); len(got) != c.want {
			t.Errorf("%s: %d messages, not %d", name, len(got), c.want)
		}
	}
	if _, err := rigs[0].List(t.Context(), messageapi.MessageQuery{Search: "number=42"}, content.Permission{}); err == nil || !strings.Contains(err.Error(), "which your role does not have") {
		t.Errorf("who may not read content searches it: %v", err)
	}
	if page, err := rigs[0].List(t.Context(), messageapi.MessageQuery{Search: "łódź"}, content.Permission{}); err != nil || len(page.Items) != 0 {
		t.Errorf("who may not read content finds %d messages by it, %v", len(page.Items), err)
	}
}

// A trace spans nodes, linked by the span IDs that they exchange.
func TestTrace(t *testing.T) {
	t.Parallel()
	nodes := peertest.New(t, "one", "two")
	snap := snapshotOf(t, `{}`)
	one, two := newRig(t, nodes[0], t.TempDir(), snap), newRig(t, nodes[1], t.TempDir(), snap)
	var handed [8]byte
	one.exchange("cid", func(e *trace.Exchange) {
		e.Handed, e.Status = true, 500
		handed = e.SpanID(e.Begin(trace.Root, trace.Hop, "two"))
	})
	two.exchange("cid", func(e *trace.Exchange) {
		fail(e)
		e.Caller = handed
		outer := e.BeginService(trace.Root, time.Now(), "orders", "abc")
		inner := e.BeginService(outer, time.Now(), "credit", "abc")
		e.End(inner, trace.Fault{Code: "internal", Message: e.Fault.Message, Place: "credit.ts:7"})
		e.End(outer, e.Fault)
	})
	one.waitFlushed(t)
	two.waitFlushed(t)
	got, err := one.Trace(t.Context(), "cid")
	if err != nil || len(got.Messages) != 1 || got.Messages[0].Node != "two" || got.Messages[0].Place != "credit.ts:7" {
		t.Fatalf("the trace is %+v, %v", got, err)
	}
	names := map[string]string{"": ""}
	for _, s := range got.Spans {
		names[s.ID] = s.Node + " " + s.Name
	}
	var tree []string
	for _, s := range got.Spans {
		tree = append(tree, names[s.ID]+" < "+names[s.Parent])
	}
	for _, want := range []string{"one two < one POST /orders", "two POST /orders < one two", "two credit < two orders"} {
		if !slices.Contains(tree, want) {
			t.Errorf("the tree lacks %q: %q", want, tree)
		}
	}
	nodes[1].Off.Store(true)
	if got, err = one.Trace(t.Context(), "cid"); err != nil || !slices.Equal(got.Coverage.Missing, []string{"two"}) {
		t.Errorf("while a node is down: %+v, %v", got.Coverage, err)
	}
}
