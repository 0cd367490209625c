package odbtest

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"signalbox.internal/odb"
)

// runTests are those of the scheduler's ledger.
func runTests() map[string]func(*testing.T, *world) {
	return map[string]func(*testing.T, *world){
		"runs/life of a run":       runLife,
		"runs/old terms":           runsOfOldTerms,
		"runs/one claim a firing":  oneClaimAFiring,
		"runs/leaders at once":     leadersAtOnce,
		"runs/many at once":        manyRuns,
		"runs/asked for":           askedRuns,
		"runs/asked for by many":   askedByMany,
		"runs/wishes show":         wishes,
		"runs/given up":            givenUpRuns,
		"runs/pages":               runPages,
		"runs/awkward texts":       runTexts,
		"runs/pauses":              pausedJobs,
		"runs/freed":               freedRuns,
		"leases/read":              leaseRead,
		"references/loops":         loopsOfJobs,
		"references/loops at once": loopsAtOnce,
	}
}

// noon is an instant that planned runs are counted from.
var noon = time.Date(2027, 3, 28, 12, 0, 0, 0, time.UTC)

// lead takes the lease of the scheduler.
func (w *world) lead() odb.Lease {
	w.Helper()
	l, err := w.TakeLease(w.ctx(), "scheduler", "n1", time.Minute)
	if err != nil {
		w.Fatal(err)
	}
	return l
}

// claimed is a run that a leader gives to a node.
func claimed(job string, planned time.Time) odb.Run {
	return odb.Run{ID: odb.NewID(), Job: job, Name: "n-" + job, Planned: planned, Origin: odb.BySchedule, State: odb.RunClaimed, Term: 1, Attempt: 1}
}

// wrote writes what has to be good.
func (w *world) wrote(l odb.Lease, set odb.RunSet) {
	w.Helper()
	if err := w.WriteRuns(w.ctx(), l, set); err != nil {
		w.Fatal(err)
	}
}

// listed returns runs.
func (w *world) listed(q odb.RunQuery) []odb.Run {
	w.Helper()
	all, err := w.ListRuns(w.ctx(), q)
	if err != nil {
		w.Fatal(err)
	}
	return all
}

func runLife(_ *testing.T, w *world) {
	l := w.lead()
	r := claimed("a", noon)
	r.Own, r.By, r.After, r.Node, r.CID, r.Service = true, "alice", odb.NewID(), "n2", "c-1", "s"
	r.Payload = json.RawMessage(`{"day":1.0}`)
	r.Claimed = noon.Add(time.Microsecond)
	w.wrote(l, odb.RunSet{New: []odb.Run{r}, Progress: &odb.Progress{Until: noon, Revision: 7}})
	w.isRun(r)
	r.State, r.Started = odb.RunStarted, noon.Add(time.Second)
	w.wrote(l, odb.RunSet{Changed: []odb.Run{r}})
	w.isRun(r)
	r.State, r.Reason, r.Attempt, r.Node, r.Term = odb.RunFailed, "no such order", 2, "n3", 2
	r.Finished, r.Version, r.Size, r.Output = noon.Add(time.Minute), strings.Repeat("a", 64), 5000, "…end"
	w.wrote(l, odb.RunSet{Changed: []odb.Run{r}})
	w.isRun(r)
	if p, err := w.Progress(w.ctx()); err != nil || !p.Until.Equal(noon) || p.Revision != 7 || !p.Restored.IsZero() {
		w.Errorf("the progress is %+v, %v", p, err)
	}
	w.wrote(l, odb.RunSet{Progress: &odb.Progress{Until: noon.Add(time.Hour), Revision: 8}})
	if p, err := w.Progress(w.ctx()); err != nil || !p.Until.Equal(noon.Add(time.Hour)) || p.Revision != 8 {
		w.Errorf("the progress is %+v, %v", p, err)
	}
	_, err := w.RunByID(w.ctx(), odb.NewID())
	w.refused(err, odb.NotFound, "get run")
}

// isRun checks that a run is stored as it is.
func (w *world) isRun(want odb.Run) {
	w.Helper()
	got, err := w.RunByID(w.ctx(), want.ID)
	if err != nil || !reflect.DeepEqual(got, want) {
		w.Errorf("the run is\n%+v, %v; want\n%+v", got, err, want)
	}
}

// wishes has a leader find what people want by the progress alone.
func wishes(_ *testing.T, w *world) {
	l := w.lead()
	before := "none"
	for what, ask := range []func() error{
		func() error { return nil },
		func() error { return w.PauseJob(w.ctx(), odb.JobState{Job: "a", Paused: true}) },
		func() error { return w.PauseJob(w.ctx(), odb.JobState{Job: "a"}) },
		func() error {
			_, err := w.AskRuns(w.ctx(), []odb.Run{{Job: "a", Name: "a", Origin: odb.ByHand}})
			return err
		},
	} {
		if err := ask(); err != nil {
			w.Fatal(err)
		}
		p, err := w.Progress(w.ctx())
		if err != nil || p.Asked == before {
			w.Errorf("after wish %d the progress is %+v, %v; want another Asked", what, p, err)
		}
		before = p.Asked
		w.wrote(l, odb.RunSet{Progress: &odb.Progress{Until: noon}})
		if p, err := w.Progress(w.ctx()); err != nil || p.Asked != before {
			w.Errorf("a write of the leader made Asked of %q %q, %v", before, p.Asked, err)
		}
	}
}

// givenUpRuns has an older ODB come into use: what it does not know of is not run again.
func givenUpRuns(_ *testing.T, w *world) {
	l := w.lead()
	r := claimed("a", noon)
	w.wrote(l, odb.RunSet{New: []odb.Run{r}, Progress: &odb.Progress{Until: noon, Revision: 7}})
	giveUp := func() odb.Progress {
		w.Helper()
		if err := w.GiveUpRuns(w.ctx(), "scheduler"); err != nil {
			w.Fatal(err)
		}
		p, err := w.Progress(w.ctx())
		if err != nil || !p.Until.Equal(noon) || p.Revision != 7 {
			w.Errorf("the progress is %+v, %v", p, err)
		}
		return p
	}
	if p := giveUp(); !p.Restored.IsZero() {
		w.Errorf("the runs of a leader that is there were given up: %+v", p)
	}
	w.isRun(r)
	if err := w.ReleaseLease(w.ctx(), l); err != nil {
		w.Fatal(err)
	}
	if p := giveUp(); time.Since(p.Restored).Abs() > time.Minute {
		w.Errorf("the progress tells nothing of the time between: %+v", p)
	}
	if got, err := w.RunByID(w.ctx(), r.ID); err != nil || got.State != odb.RunUnknown || got.Reason == "" {
		w.Errorf("the run is %+v, %v", got, err)
	}
}

func runsOfOldTerms(_ *testing.T, w *world) {
	first := w.lead()
	a, b := claimed("a", noon), claimed("b", noon)
	w.wrote(first, odb.RunSet{New: []odb.Run{a}})
	if err := w.ReleaseLease(w.ctx(), first); err != nil {
		w.Fatal(err)
	}
	set := odb.RunSet{New: []odb.Run{b}, Changed: []odb.Run{{ID: a.ID, Job: "a", Name: "x", Planned: noon, Origin: odb.BySchedule, State: odb.RunDone}}, Progress: &odb.Progress{Until: noon}, States: []odb.JobState{{Job: "a", Fired: 1}}}
	nothing := func(err error) {
		w.Helper()
		w.refused(err, odb.Conflict, "the lease for term 1 was lost; nothing was written")
		if all := w.listed(odb.RunQuery{}); len(all) != 1 || all[0].State != odb.RunClaimed {
			w.Errorf("the runs are %+v", all)
		}
		if p, err := w.Progress(w.ctx()); err != nil || !p.Until.IsZero() {
			w.Errorf("the progress is %+v, %v", p, err)
		}
		if s, err := w.JobStates(w.ctx()); err != nil || len(s) != 0 {
			w.Errorf("the states are %+v, %v", s, err)
		}
	}
	nothing(w.WriteRuns(w.ctx(), first, set)) // given back
	second := w.lead()
	nothing(w.WriteRuns(w.ctx(), first, set)) // somebody else's
	w.wrote(second, set)
	stranger := second
	stranger.Holder = "n9"
	w.refused(w.WriteRuns(w.ctx(), stranger, odb.RunSet{}), odb.Conflict, "lost")
}

func oneClaimAFiring(_ *testing.T, w *world) {
	l := w.lead()
	w.wrote(l, odb.RunSet{New: []odb.Run{claimed("a", noon)}})
	other := claimed("b", noon)
	err := w.WriteRuns(w.ctx(), l, odb.RunSet{New: []odb.Run{other, claimed("a", noon)}})
	w.refused(err, odb.Conflict, "write runs", "is already recorded; nothing was written")
	if all := w.listed(odb.RunQuery{}); len(all) != 1 {
		w.Errorf("of a refused set there are %+v", all)
	}
	hand := claimed("a", noon)
	hand.Origin = odb.ByHand
	w.wrote(l, odb.RunSet{New: []odb.Run{other, hand, claimed("a", noon.Add(time.Microsecond))}})
}

// manyRuns are so many that a store writes them in groups.
func manyRuns(_ *testing.T, w *world) {
	const n = 150
	l := w.lead()
	var runs []odb.Run
	for i := range n {
		runs = append(runs, claimed("a", noon.Add(time.Duration(i)*time.Second)))
	}
	w.wrote(l, odb.RunSet{New: runs})
	for i := range runs {
		runs[i].State, runs[i].Output, runs[i].Started = odb.RunDone, fmt.Sprint("output ", i), noon
		if i%2 == 0 {
			runs[i].Reason, runs[i].Node, runs[i].Output = "r", fmt.Sprint("n", i), ""
		}
	}
	w.wrote(l, odb.RunSet{Changed: runs, New: []odb.Run{claimed("b", noon)}})
	if got := w.listed(odb.RunQuery{Job: "a", Oldest: true, Limit: 1000}); !reflect.DeepEqual(got, runs) {
		w.Errorf("%d runs came back as %d: %+v", n, len(got), got)
	}
}

func runTexts(_ *testing.T, w *world) {
	l := w.lead()
	r := claimed("a", noon)
	r.Reason, r.Output, r.By = strings.Repeat("ä", 2000), "\x00\xff"+strings.Repeat("é", 2000), strings.Repeat("x", 999)
	w.wrote(l, odb.RunSet{New: []odb.Run{r}})
	got, err := w.RunByID(w.ctx(), r.ID)
	if err != nil || len(got.Output) != odb.MaxRunOutput || !strings.HasSuffix(got.Reason, "ä…") || len([]rune(got.By)) != 200 {
		w.Errorf("long texts came back as %+v, %v", got, err)
	}
	for name, spoil := range map[string]func(*odb.Run){
		"/id":      func(r *odb.Run) { r.ID = "x" },
		"/job_id":  func(r *odb.Run) { r.Job = "" },
		"/job:":    func(r *odb.Run) { r.Name = "" },
		"/planned": func(r *odb.Run) { r.Planned = time.Time{} },
		"/origin":  func(r *odb.Run) { r.Origin = "" },
		"/state":   func(r *odb.Run) { r.State = "x" },
		"/after":   func(r *odb.Run) { r.After = "x" },
		"/payload": func(r *odb.Run) { r.Payload = json.RawMessage("{") },
	} {
		bad := claimed("a", noon.Add(time.Hour))
		spoil(&bad)
		w.refused(w.WriteRuns(w.ctx(), l, odb.RunSet{New: []odb.Run{bad}}), odb.Invalid, name)
	}
}

func leaseRead(_ *testing.T, w *world) {
	if l, err := w.ReadLease(w.ctx(), "scheduler"); err != nil || l.Term != 0 || l.Left != 0 || l.Holder != "" {
		w.Errorf("a lease that nobody took is %+v, %v", l, err)
	}
	sent := time.Now()
	mine := w.lead()
	l, err := w.ReadLease(w.ctx(), "scheduler")
	var tolerance time.Duration
	if w.derivedExpiry {
		tolerance = time.Since(sent) + time.Millisecond
	}
	sameExpiry := l.Expires.Sub(mine.Expires).Abs() <= tolerance
	if err != nil || l.Holder != "n1" || l.Term != 1 || l.Name != "scheduler" || l.Left <= 0 || l.Left > time.Minute || !sameExpiry {
		w.Errorf("the lease is %+v, %v; want %+v", l, err, mine)
	}
	if err := w.ReleaseLease(w.ctx(), mine); err != nil {
		w.Fatal(err)
	}
	if l, err := w.ReadLease(w.ctx(), "scheduler"); err != nil || l.Left != 0 || l.Term != 1 {
		w.Errorf("the lease that was given back is %+v, %v", l, err)
	}
}
