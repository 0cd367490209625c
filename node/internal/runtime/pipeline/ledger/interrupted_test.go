package ledger

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"

	"signalbox.internal/node/internal/peering/member"
	"signalbox.internal/node/internal/peering/peer"
	"signalbox.internal/node/internal/platform/resumable"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/internal/telemetry/messagelog"
	"signalbox.internal/node/service"
)

func fileWith(checksum string) *resumable.Run {
	return &resumable.Run{File: &resumable.File{Session: &sync.Map{}, Checksum: func(context.Context) string { return checksum }}}
}

func TestCopyOfAnInterruptedFile(t *testing.T) {
	const (
		original = "a.csv/10/2027-01-05T10:00:00.123456789Z"
		rounded  = "a.csv/10/2027-01-05T10:00:00Z"
		touched  = "a.csv/10/2027-01-06T08:00:00.5Z"
		longer   = "a.csv/11/2027-01-06T08:00:00.5Z"
	)
	for name, test := range map[string]struct {
		before, id, checksum string // an earlier release has stored no checksum
		done                 bool
		want                 string
	}{
		"rounded time":               {before: "x", id: rounded, checksum: "x", want: "continues"},
		"other time":                 {before: "x", id: touched, checksum: "x", want: "continues"},
		"other content":              {before: "x", id: rounded, checksum: "y", want: "new"},
		"completed":                  {before: "x", id: touched, checksum: "x", done: true, want: "new"},
		"no checksum, same time":     {id: original, checksum: "x", want: "continues"},
		"no checksum, rounded time":  {id: rounded, checksum: "x", want: "continues"},
		"no checksum, other size":    {id: longer, checksum: "x", want: "new"},
		"no checksum, other time":    {id: touched, checksum: "x", want: "asks"},
		"streamed again, other time": {before: "x", id: touched, want: "asks"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			first := r.attempt(r.file(original, 10), fileWith(test.before), nil, store.Commit{Marks: ids(0, 5)})
			r.must(first.err)
			if test.done {
				r.must(r.attempt(r.file(original, 10), fileWith(test.before), nil, store.Commit{End: &store.End{}}).err)
			}
			r.restart()
			messages := messagelog.New(messagelog.Config{Log: r.ledger.cfg.Log, Nodes: peer.NewNodes(nil, func() []member.View { return nil })})
			r.ledger.cfg.Messages = func() *messagelog.Log { return messages }
			second := r.attempt(r.file(test.id, 10), fileWith(test.checksum), ids(0, 5))
			if test.want == "asks" {
				if second.err == nil || service.AsError(second.err).HTTPStatus() != http.StatusBadRequest {
					t.Fatalf("got the error %v; want a permanent one", second.err)
				}
				decision := fileWith(test.checksum)
				decision.Resend = &resumable.Resend{}
				second = r.attempt(resent(r.file(test.id, 10)), decision, ids(0, 5))
			}
			r.must(second.err)
			if continues := test.want != "new"; (second.Run == first.Run) != continues || (second.marked == 5) != continues {
				t.Errorf("got the run %s with %d marks after %s; want %q", second.Run, second.marked, first.Run, test.want)
			}
		})
	}
}

func TestContinuedRunReportsHowFarItHasCaughtUp(t *testing.T) {
	r := newRig(t)
	r.must(r.attempt(r.file("a.csv", 10), fileWith("x"), nil, store.Commit{Marks: ids(0, 5), Counts: &store.Counts{Written: 5}}).err)
	var got []string
	r.handle = func(ctx context.Context, c *service.Call) error {
		s := r.ledger.Store(ctx, c)
		_, err := s.Begin(store.Start{Name: "stock"})
		r.must(err)
		for _, written := range []int{2, 4, 5, 6} {
			r.must(s.Commit(store.Commit{Counts: &store.Counts{Written: written}}))
			run := r.ledger.running[c].published
			got = append(got, fmt.Sprint(run.Reread, "/", run.Counts.Read))
		}
		return nil
	}
	c := r.file("a.csv", 10)
	c.Service = "stock.run"
	_, err := r.invoker.Invoke(resumable.With(t.Context(), c, fileWith("x")), c)
	r.must(err)
	if want := []string{"2/5", "4/5", "0/5", "0/6"}; !slices.Equal(got, want) {
		t.Errorf("got the reread and read records %v; want %v", got, want)
	}
}
