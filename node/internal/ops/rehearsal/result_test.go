package rehearsal

import (
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/runtime/rehearse"
	"signalbox.internal/node/internal/traffic/samples"
	"signalbox.internal/node/wire/rehearsalapi"
)

func oneChannel() *header {
	return &header{Scope: scope{Sources: []source{{Kind: kindChannel, Name: "orders"}}}}
}

func maskKey(text string) string { return strings.ReplaceAll(text, "12345", "•••") }

func TestMissingNodeRetainsItsDifferences(t *testing.T) {
	t.Parallel()
	for why, missing := range map[string]peer.Reply[report]{
		"is down":       {Err: errors.New("connection refused")},
		"has restarted": {},
	} {
		h, node := oneChannel(), participant{ID: "2", Name: "second"}
		p := newPart(h.Scope.Sources)
		p.Sources[0].Listed, p.Sources[0].Total = true, 5
		p.record(0, "cid", rehearse.Result{Outcome: rehearse.Different, Differences: []rehearse.Difference{{Field: "price"}}}, maskKey)
		e := &entry{header: h, peers: map[string]part{}}
		if got := combine(h, []part{e.partOf(node, peer.Reply[report]{Answer: report{Header: h, Part: p}})}); got.State != rehearsalapi.Running {
			t.Errorf("got %+v; want it to be running", got)
		}
		e.partOf(node, missing) // a second reading must not count the rest twice
		got := combine(h, []part{e.partOf(node, missing)})
		if got.Verdict != rehearsalapi.VerdictDifferent || !got.Incomplete || got.Counts != (rehearsalapi.Counts{Different: 1, NotRehearsed: 4}) ||
			len(got.Omissions) != 1 || got.Omissions[0].Count != 4 || !strings.Contains(got.Omissions[0].Text, why) {
			t.Errorf("%s: got %+v", why, got)
		}
	}
}

func TestResultIsLimited(t *testing.T) {
	t.Parallel()
	h := oneChannel()
	p := newPart(h.Scope.Sources)
	long := json.RawMessage(strconv.Quote(strings.Repeat("ż", 10*maxValue)))
	for i := range 2 * (maxGroups + 7) {
		name := strconv.Itoa(i / 2)
		d := rehearse.Difference{Field: name, Before: long, After: json.RawMessage("12345")}
		p.record(0, "cid", rehearse.Result{Outcome: rehearse.Different, Differences: []rehearse.Difference{d}}, maskKey)
		p.record(0, "cid", rehearse.Result{Reason: rehearsalapi.ReasonOperation, Detail: name}, maskKey)
	}
	got := combine(h, []part{p})
	omitted := 0
	for _, o := range got.Omissions {
		omitted += o.Count
	}
	if len(got.Differences) != maxGroups || got.Omitted != 7 || len(got.Omissions) > maxOmissions+1 || omitted != got.NotRehearsed {
		t.Errorf("got %d groups and %d omitted, and %d omissions of %d samples", len(got.Differences), got.Omitted, len(got.Omissions), omitted)
	}
	if e := got.Differences[0].Example; len(e.Before) > maxValue+16 || !json.Valid(e.Before) || string(e.After) != `"•••"` {
		t.Errorf("got the example %s and %s", e.Before, e.After)
	}
}

func TestEqualSamplesCanBePartial(t *testing.T) {
	t.Parallel()
	whole, stopped, read := rehearse.Result{Outcome: rehearse.Equal}, rehearse.Result{Outcome: rehearse.Equal, UpToFirstWrite: true}, rehearse.Result{Outcome: rehearse.Equal, OnlyRead: true}
	for name, c := range map[string]struct {
		results []rehearse.Result
		want    string
	}{
		"stopped at a write": {[]rehearse.Result{whole, stopped}, rehearsalapi.VerdictPartial},
		"all only read":      {[]rehearse.Result{read, read}, rehearsalapi.VerdictPartial},
		"one only read":      {[]rehearse.Result{whole, read}, rehearsalapi.VerdictEqual},
	} {
		h := oneChannel()
		p := newPart(h.Scope.Sources)
		p.Done, p.Sources[0].Total = true, len(c.results)
		for _, r := range c.results {
			p.record(0, "cid", r, maskKey)
		}
		if got := combine(h, []part{p}); got.Verdict != c.want {
			t.Errorf("%s: got %+v; want %s", name, got, c.want)
		}
	}
}

func TestPossibleUserDoesNotReplaceACertainOne(t *testing.T) {
	t.Parallel()
	for certain, want := range map[bool]string{true: rehearsalapi.VerdictNotRehearsed, false: rehearsalapi.VerdictPartial} {
		h := &header{Scope: scope{Sources: []source{{Name: "router"}, {Name: "orders", Certain: certain}}}}
		p := newPart(h.Scope.Sources)
		p.Done, p.Sources[0].Total, p.Sources[1].Empty = true, 1, rehearsalapi.ReasonNoSamples
		p.record(0, "cid", rehearse.Result{Outcome: rehearse.Equal}, maskKey)
		if got := combine(h, []part{p}); got.Verdict != want {
			t.Errorf("got %+v; want %s", got, want)
		}
	}
}

func TestExcerptShowsTheDifference(t *testing.T) {
	t.Parallel()
	common := strings.Repeat("ż", 2*maxValue) + "x"
	before, after := exampleValues([]byte(`"`+common+`a"`), []byte(`"`+common+`b"`), maskKey)
	if want := `"…` + strings.Repeat("ż", excerptLead/2) + "x"; string(before) != want+`a"` || string(after) != want+`b"` {
		t.Errorf("got %s and %s", before, after)
	}
}

func TestLoopingSourceLeavesTimeForOthers(t *testing.T) {
	t.Parallel()
	const each, looping = 100, 0
	q := &queue{sources: maxOpen + 2}
	list := func(int) []samples.Sample { return make([]samples.Sample, each) }
	compared, remaining := make([]int, q.sources), timeLimit
	for b := q.next(list); b != nil; b = q.next(list) {
		outcome, took := rehearse.Equal, 10*time.Millisecond
		if b.index == looping { // it uses all that it gets
			outcome, took = rehearse.NotRehearsed, q.allowance(remaining)
		}
		if remaining -= took; remaining <= 0 {
			break
		}
		compared[b.index]++
		b.advance(outcome, took)
	}
	for index, count := range compared {
		if index != looping && count != each {
			t.Errorf("source %d has compared %d samples; want %d", index, count, each)
		}
	}
	b := &backlog{samples: list(looping)}
	for i := 1; i <= maxSlowFailures; i++ {
		if dropped := b.advance(rehearse.Rejected, slowFailure); dropped != (i == maxSlowFailures) {
			t.Errorf("after %d slow failures, got dropped=%t", i, dropped)
		}
	}
}
