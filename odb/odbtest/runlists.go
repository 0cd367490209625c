package odbtest

import (
	"slices"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"signalbox.internal/build/testkit"
	"signalbox.internal/odb"
)

// leadersAtOnce has leaders who believe in leases that they lost write at the same time:
// the ledger has no gap, no firing twice, and no term after a later one.
func leadersAtOnce(t *testing.T, w *world) {
	testkit.NoRerun(t)
	const firings = 60
	stores := []odb.Store{w.Store, w.again(w.TB, w.Store)}
	g, ctx := errgroup.WithContext(w.ctx())
	for i := range 4 {
		s := stores[i%2]
		g.Go(func() error {
			tick := time.NewTicker(5 * time.Millisecond)
			defer tick.Stop()
			ttl := shortTTL
			for range tick.C {
				l, err := s.TakeLease(ctx, "scheduler", odb.NewID(), ttl)
				if odb.KindOf(err) == odb.Conflict && err != nil {
					continue
				}
				if err != nil {
					return err
				}
				ttl *= 2         // on a slow store a term can expire before its first write
				for err == nil { // until it is told that it is no leader any more
					var p odb.Progress
					if p, err = s.Progress(ctx); err != nil {
						return err
					}
					if p.Revision == firings {
						return s.ReleaseLease(ctx, l)
					}
					next := noon.Add(time.Duration(p.Revision) * time.Second)
					r := claimed("a", next)
					r.Term = l.Term
					err = s.WriteRuns(ctx, l, odb.RunSet{New: []odb.Run{r}, Progress: &odb.Progress{Until: next, Revision: p.Revision + 1}})
					if err == nil {
						ttl = shortTTL
					}
				}
				if odb.KindOf(err) != odb.Conflict {
					return err
				}
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		w.Fatal(err)
	}
	all := w.listed(odb.RunQuery{Job: "a", Oldest: true, Limit: 1000})
	if len(all) != firings {
		w.Errorf("%d firings have %d rows", firings, len(all))
	}
	term := int64(0)
	for i, r := range all {
		if !r.Planned.Equal(noon.Add(time.Duration(i)*time.Second)) || r.Term < term {
			w.Errorf("row %d is that of %v, term %d after %d", i, r.Planned, r.Term, term)
		}
		term = r.Term
	}
}

func askedRuns(_ *testing.T, w *world) {
	ask := func(origin odb.RunOrigin, at ...time.Time) []odb.Run {
		w.Helper()
		var runs []odb.Run
		for _, t := range at {
			runs = append(runs, odb.Run{Job: "a", Name: "n", Planned: t, Origin: origin, By: "alice", State: odb.RunDone, Payload: []byte(`5`)})
		}
		got, err := w.AskRuns(w.ctx(), runs)
		if err != nil {
			w.Fatal(err)
		}
		return got
	}
	second := func(n int) time.Time { return noon.Add(time.Duration(n) * time.Second) }
	first := ask(odb.ByBackfill, second(1), second(2), second(2))
	if len(first) != 2 || first[0].State != odb.RunPlanned || !odb.IsID(first[0].ID) {
		w.Fatalf("planned were %+v", first)
	}
	w.isRun(first[1])
	if again := ask(odb.ByBackfill, second(0), second(1), second(2), second(3)); len(again) != 2 || !again[0].Planned.Equal(second(0)) || !again[1].Planned.Equal(second(3)) {
		w.Errorf("of four firings, of which two had rows, %+v were planned", again)
	}
	if now := ask(odb.ByHand, time.Time{}, time.Time{}); len(now) != 2 || time.Since(now[0].Planned).Abs() > time.Minute {
		w.Errorf("now is %+v", now)
	}
	if open := w.listed(odb.RunQuery{States: []odb.RunState{odb.RunPlanned}}); len(open) != 6 {
		w.Errorf("%d runs wait, want 6", len(open))
	}
	_, err := w.AskRuns(w.ctx(), []odb.Run{{Job: "a", Name: "n", Planned: noon, Origin: odb.BySchedule}})
	w.refused(err, odb.Invalid, "hand or backfill")
	_, err = w.AskRuns(w.ctx(), []odb.Run{{Job: "a", Name: "n", Origin: odb.ByHand}, {Name: "n", Origin: odb.ByHand}})
	w.refused(err, odb.Invalid, "/job_id")
	_, err = w.AskRuns(w.ctx(), make([]odb.Run, odb.MaxAskedRuns+1))
	w.refused(err, odb.Invalid, "at most 10000")
	if open := w.listed(odb.RunQuery{}); len(open) != 6 {
		w.Errorf("refused ones left rows: %d", len(open))
	}
}

func askedByMany(_ *testing.T, w *world) {
	stores := []odb.Store{w.Store, w.again(w.TB, w.Store)}
	var mu sync.Mutex
	planned := 0
	g, ctx := errgroup.WithContext(w.ctx())
	for i := range 8 {
		g.Go(func() error {
			var runs []odb.Run
			for n := range 10 {
				runs = append(runs, odb.Run{Job: "a", Name: "n", Planned: noon.Add(time.Duration(i+n) * time.Hour), Origin: odb.ByBackfill})
			}
			got, err := stores[i%2].AskRuns(ctx, runs)
			mu.Lock()
			defer mu.Unlock()
			planned += len(got)
			return err
		})
	}
	if err := g.Wait(); err != nil {
		w.Fatal(err)
	}
	if all := w.listed(odb.RunQuery{}); len(all) != 17 || planned != 17 {
		w.Errorf("17 firings have %d rows, and %d were told to be planned", len(all), planned)
	}
}

// runPages lists runs of which several have one instant, page by page.
func runPages(_ *testing.T, w *world) {
	l := w.lead()
	states := []odb.RunState{odb.RunPlanned, odb.RunDone, odb.RunFailed, odb.RunSkipped}
	var runs []odb.Run
	for i := range 40 {
		r := claimed([]string{"a", "b"}[i%2], noon.Add(time.Duration(i/8)*time.Hour))
		r.Origin = []odb.RunOrigin{odb.BySchedule, odb.ByHand, odb.ByBackfill, odb.ByJob}[i/2%4]
		r.State, r.Own = states[i%4], i >= 20
		runs = append(runs, r)
	}
	w.wrote(l, odb.RunSet{New: runs})
	yes, no := true, false
	for name, tc := range map[string]struct {
		q    odb.RunQuery
		keep func(odb.Run) bool
	}{
		"all":      {odb.RunQuery{}, func(odb.Run) bool { return true }},
		"job":      {odb.RunQuery{Job: "a"}, func(r odb.Run) bool { return r.Job == "a" }},
		"own":      {odb.RunQuery{Own: &yes}, func(r odb.Run) bool { return r.Own }},
		"not own":  {odb.RunQuery{Own: &no}, func(r odb.Run) bool { return !r.Own }},
		"origin":   {odb.RunQuery{Origin: odb.ByHand}, func(r odb.Run) bool { return r.Origin == odb.ByHand }},
		"span":     {odb.RunQuery{From: noon.Add(time.Hour), To: noon.Add(3 * time.Hour)}, func(r odb.Run) bool { return r.Planned.Hour() == 13 || r.Planned.Hour() == 14 }},
		"open":     {odb.RunQuery{States: []odb.RunState{odb.RunPlanned, odb.RunStarted}}, func(r odb.Run) bool { return r.State == odb.RunPlanned }},
		"done":     {odb.RunQuery{States: []odb.RunState{odb.RunDone}}, func(r odb.Run) bool { return r.State == odb.RunDone }},
		"a failed": {odb.RunQuery{Job: "a", States: []odb.RunState{odb.RunFailed}}, func(r odb.Run) bool { return r.Job == "a" && r.State == odb.RunFailed }},
	} {
		want := slices.DeleteFunc(slices.Clone(runs), func(r odb.Run) bool { return !tc.keep(r) })
		for _, oldest := range []bool{true, false} {
			slices.SortFunc(want, func(a, b odb.Run) int {
				if c := a.Planned.Compare(b.Planned); c != 0 {
					return c
				}
				return map[bool]int{true: -1, false: 1}[a.ID < b.ID]
			})
			if !oldest {
				slices.Reverse(want)
			}
			q := tc.q
			q.Oldest, q.Limit = oldest, 3
			var got []odb.Run
			for page := w.listed(q); len(page) > 0; page = w.listed(q) {
				got = append(got, page...)
				q.Before = page[len(page)-1].ID
			}
			same := func(a, b odb.Run) bool { return a.ID == b.ID }
			if !slices.EqualFunc(got, want, same) || len(want) == 0 {
				w.Errorf("%s, oldest first %v: %d runs are %d in pages, or in another order", name, oldest, len(want), len(got))
			}
		}
	}
	_, err := w.ListRuns(w.ctx(), odb.RunQuery{Before: odb.NewID()})
	w.refused(err, odb.NotFound, "start again from the first page")
	_, err = w.ListRuns(w.ctx(), odb.RunQuery{Limit: 1001})
	w.refused(err, odb.Invalid, "limit")
}
