package ledger

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/content"
	"signalbox.internal/node/internal/runtime/pipeline/store"
	"signalbox.internal/node/service"
	"signalbox.internal/node/wire/integrationapi"
)

// proofModel states the rules of the guide for one table and a job.
type proofModel struct {
	rows     int64
	baseline int64  // the rows before the first run since the last removal
	notice   string // the reason in To do
	altered  bool   // a written key was not found since then
}

// proofInput is what a run finds.
type proofInput struct {
	defect             string
	written, unwritten bool // such a key has no row
	overtaken          bool
	added, absent      int64
	limit              *int64
}

func randomProofInput(rng *rand.Rand, rows int64) proofInput {
	in := proofInput{written: rng.IntN(6) == 0, unwritten: rng.IntN(3) == 0, overtaken: rng.IntN(8) == 0, added: rng.Int64N(60)}
	if rng.IntN(8) == 0 {
		in.defect = []string{integrationapi.NotRemovedEmpty, integrationapi.NotRemovedUnreadable}[rng.IntN(2)]
	}
	in.absent = min(rows, []int64{0, 1, 10, 11, rows / 10, rows/10 + 1, rows / 2, rows/2 + 1}[rng.IntN(8)])
	if rng.IntN(3) == 0 {
		in.limit = new([]int64{0, 50, 100}[rng.IntN(3)])
	}
	return in
}

// outcome returns "removes", "asks", "retries" or the reason why nothing is removed.
func (m *proofModel) outcome(in proofInput) string {
	share := 100 * float64(in.absent) / float64(m.baseline)
	switch {
	case in.defect != "":
		return in.defect
	case in.overtaken:
		return "retries"
	case in.absent > 0 && (in.written || in.unwritten && m.altered):
		return integrationapi.NotRemovedUnmatched
	case in.limit == nil && (share > 50 || share > 10 && in.absent > 10), in.limit != nil && *in.limit < 100 && share > float64(*in.limit):
		return "asks"
	}
	return "removes"
}

func (m *proofModel) apply(outcome string, in proofInput) {
	switch outcome {
	case "removes":
		*m = proofModel{rows: m.rows - in.absent}
	case "asks":
		m.notice = ""
	case "retries":
	default:
		m.notice, m.altered = outcome, m.altered || outcome == integrationapi.NotRemovedUnmatched
	}
}

// check reports whether the run may remove rows.
func (in proofInput) check(s store.Store) (bool, error) {
	if in.defect != "" {
		return false, s.WithholdRemoval(store.Withheld{Reason: in.defect})
	}
	t := store.AbsentRows{ID: "t", Absent: int(in.absent), Digest: fmt.Sprint("keys ", in.absent)}
	if in.limit != nil {
		t.MaxRemoved = new(int(*in.limit))
	}
	if in.written {
		t.Written = &store.UnmatchedKey{}
	}
	if in.unwritten {
		t.Unwritten = &store.UnmatchedKey{}
	}
	return s.CheckRemoval([]store.AbsentRows{{ID: "other"}, t})
}

// tryRemoval runs an attempt whose first step writes, or does nothing in a resend. It returns as [proofModel.outcome].
func (r *rig) tryRemoval(run string, write mirrorStep, in proofInput) (outcome string) {
	overtake := func(ctx context.Context, _ *service.Call) error { // as a node would after this one has lost its lease
		return r.ledger.updateMirror(ctx, "stock", func(s *mirrorState) error {
			if in.overtaken {
				s.Latest.Run = "another"
			}
			return nil
		})
	}
	finish := func(ctx context.Context, c *service.Call) error {
		permitted, err := in.check(r.ledger.Store(ctx, c))
		switch {
		case err != nil:
			return err
		case permitted:
			outcome = "removes"
			return r.removed(ctx, c)
		}
		outcome = r.ledger.attemptOf(c).notRemoved.Reason
		return nil
	}
	if err := r.mirrorAttempt(jobRun(run), r.starting(new(store.MirrorStart)), write, overtake, finish); err != nil {
		return map[string]string{integrationapi.CodeRemovalUnconfirmed: "asks", service.CodeBusy: "retries"}[service.AsError(err).Code]
	}
	return outcome
}

func TestARemovalNeedsProof(t *testing.T) {
	r, rng := newRig(t), testkit.Rand(t)
	m, seen := proofModel{rows: 200}, map[string]int{}
	attempt := func(run int, write mirrorStep, in proofInput, want string) (integrationapi.Removal, integrationapi.WithheldRemoval) {
		got := r.tryRemoval(strconv.Itoa(run), write, in)
		questions, notices, err := r.ledger.Removals(t.Context(), content.Permission{})
		r.must(err)
		before := m
		m.apply(want, in)
		seen[want]++
		if notice := notices["stock.run"].Why.Reason; got != want || notice != m.notice {
			t.Fatalf("run %d with %+v after %+v: got %q and the notice %q; want %q and %q", run, in, before, got, notice, want, m.notice)
		}
		return questions["stock.run"], notices["stock.run"]
	}
	for run := range 300 {
		in := randomProofInput(rng, m.rows)
		write := r.counting(int(m.rows), new([]string))
		if m.baseline == 0 {
			m.baseline = m.rows
		}
		m.rows += in.added + 1
		question, notice := attempt(run, write, in, m.outcome(in))
		switch {
		case question.ID != "" && rng.IntN(2) == 0:
			_, err := r.ledger.ConfirmRemoval(t.Context(), "stock", question.ID)
			r.must(err)
			// The confirmation lifts the limit, and nothing else.
			again := randomProofInput(rng, m.rows)
			again.absent, again.limit = in.absent, new(int64(100))
			want := m.outcome(again)
			again.limit = in.limit
			attempt(run, func(context.Context, *service.Call) error { return nil }, again, want)
		case notice.ID != "" && rng.IntN(4) == 0:
			_, err := r.ledger.DismissWithheld(t.Context(), "stock", notice.ID)
			r.must(err)
			m.notice, m.altered = "", false
		}
	}
	if len(seen) != 6 {
		t.Errorf("the runs had only the outcomes %v", seen)
	}
}
