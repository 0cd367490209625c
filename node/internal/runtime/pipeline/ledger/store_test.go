package ledger

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/runtime/pipeline/value"
	"signalbox.internal/node/internal/storage/deadletter"
	"signalbox.internal/node/service"
)

func TestRejectionHasItsCauseWithoutSecrets(t *testing.T) {
	r := newRig(t)
	const secret = "correct-horse-battery"
	r.secrets.Set([]string{secret})
	problem := store.Problem{Stage: "source", Line: 2, Reason: "pin: " + secret + " is wrong", Code: "wrong", Params: map[string]string{"field": "pin", "value": secret}}
	r.must(r.attempt(r.message("1"), nil, nil, store.Commit{Rejected: []store.Rejection{{Problem: problem, ID: "x", Record: value.Of()}}}).err)
	var causes []string
	r.must(r.ledger.cfg.Letters.Each(t.Context(), deadletter.Query{Integration: "stock"}, func(d deadletter.Letter) bool {
		causes = append(causes, fmt.Sprint(recordOf(d).Cause))
		return true
	}))
	if len(causes) != 1 || !strings.HasPrefix(causes[0], "&{wrong map[field:pin value:") || strings.Contains(causes[0], secret) {
		t.Errorf("got the causes %q; want one, with the code wrong and a masked value", causes)
	}
}

func TestTargetsRetainTheFieldsOfOtherReleases(t *testing.T) {
	r := newRig(t)
	const stored = `[{"id":"a","name":"a","kind":"http","address":"/","state":{"parts":[],"later":1},"newer":{"n":6.30}}]`
	targets, err := decodeTargets([]byte(stored))
	r.must(err)
	r.must(r.attempt(r.message("1"), nil, nil, store.Commit{Marks: ids(0, 1), Targets: targets}).err)
	r.restart()
	got, err := encodeTargets(r.attempt(r.message("1"), nil, nil).Targets)
	if r.must(err); string(got) != stored {
		t.Errorf("got %s; want %s", got, stored)
	}
}

func TestReadOnlyCallStartsNoRun(t *testing.T) {
	r := newRig(t)
	c := &service.Call{Identity: service.Identity{Agent: service.Agent{Caller: "tool", ReadOnly: true}}}
	got := r.attempt(c, nil, nil, store.Commit{Marks: ids(0, 1)})
	if service.AsError(got.err).Fault().Code != service.CodeReadOnly || r.writes.Load() > 0 {
		t.Errorf("got %v and %d writes; want read_only, and none", got.err, r.writes.Load())
	}
}

func TestEndedCallCommitsNothing(t *testing.T) {
	r := newRig(t)
	var failure error
	r.handle = func(ctx context.Context, c *service.Call) error {
		ctx, cancel := context.WithCancel(ctx)
		s := r.ledger.Store(ctx, c)
		_, err := s.Begin(store.Start{Name: "stock"})
		cancel()
		failure = s.Commit(store.Commit{Marks: ids(0, 1)})
		return err
	}
	c := r.message("1")
	c.Service = "stock.run"
	_, err := r.invoker.Invoke(t.Context(), c)
	if r.must(err); service.AsError(failure).Fault().Code != service.CodeCanceled || r.entries() > 0 {
		t.Errorf("got %v and %d entries; want canceled, and none", failure, r.entries())
	}
}
